/** Server-side apply: a PATCH with its manager's desired fields, which creates the object if it is absent. */
import {
  badRequest,
  bindNamespace,
  cloneObject,
  conflict,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
} from "@quorate/object";
import type { DecodeError } from "@quorate/schema";
import type { Api } from "../api.ts";
import { readConfiguration, requireConfigurationOf } from "../body/apply-body.ts";
import { check, toStorage, withDefaults } from "../body/decode-object.ts";
import { allowForStored, apiForBody } from "../body/listed-objects.ts";
import { requireName } from "../body/object-identity.ts";
import { readBody } from "../body/read-body.ts";
import { parseWriteOptions } from "../request/write-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { mutate, type WriteKind, writeContext } from "./admit.ts";
import { requireCreate } from "./require-create.ts";
import { trackApply } from "./track-fields.ts";

/** Responds with the object as it is stored: a 201 where it was created, otherwise a 200. */
export async function applyObject(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec, resource, kind } = request;
  const media = api.representation.negotiate(exchange, OBJECT_OFFER, codec);
  const bytes = await readBody(exchange, api.limits.bodyBytesMax);
  const options = parseWriteOptions(request.query, "PatchOptions", true);
  const read = (limited: Api) => readConfiguration(limited, exchange, bytes, options.fieldValidation);
  const config = await read(apiForBody(request)).catch((error: unknown) =>
    allowForStored(request, error).then(read),
  );
  requireConfigurationOf(kind, config);
  const write: WriteKind = { operation: "UPDATE", dryRun: options.dryRun, options: options.given };
  const context = writeContext(request, write);
  const writer = { manager: options.fieldManager, now: context.now, force: options.force };
  const { object, created } = await request.enterStore().update(
    request.namespace,
    request.name,
    async (current) => {
      if (current === undefined) await requireCreate(request);
      const live = current && codec.versioned(current);
      const { pacer } = exchange;
      const applied = await trackApply(request, live, config, writer);
      const next = applied === live ? cloneObject(live) : completed(request, applied, live);
      if (next.metadata.uid && current === undefined) throw noSuchObject(request, next.metadata.uid);
      bindNamespace(next, request.namespace);
      requireName(next, request.name);
      if (pacer.isLarge) await pacer.pause();
      const stored = toStorage(api, next, resource);
      const operation = current === undefined ? "CREATE" : "UPDATE";
      await mutate(request, { ...write, operation }, stored, current);
      return stored;
    },
    context,
    { createIfAbsent: request.subresource === undefined, sharesCurrent: true, keepsFields: true },
  );
  return api.representation.sendObject(exchange, created ? 201 : 200, object, codec, media);
}

/** The merged result as a complete object, as if a client had sent it. */
function completed(
  { api, kind }: ResourceRequest,
  applied: KubernetesObject,
  live: KubernetesObject | undefined,
): KubernetesObject {
  const { versions } = api.schema.kindOf(kind);
  // Compat: a change of ownership alone adds no defaults, which an object read in another version may lack.
  if (live !== undefined && versions?.hasOtherVersions && jsonEqual(unowned(applied), unowned(live))) {
    return applied;
  }
  const { namespace = "", name = "" } = applied.metadata;
  const type = `${kind.group}/${kind.version}, Kind=${kind.kind}`;
  const reject = (_message: string, error: DecodeError): Error => {
    const why = `unable to convert unstructured object to ${type}: ${error.restoreMessage}`;
    return badRequest(
      `failed to convert new object (${namespace}/${name}; ${type}) to proper version: ${why}`,
    );
  };
  // Compat: kube-apiserver replaces the creationTimestamp of a custom resource before it reads it.
  if (versions !== undefined) delete applied.metadata.creationTimestamp;
  const { object } = check(api, applied as unknown as JsonObject, kind, reject, true);
  return withDefaults(api, object, kind);
}

function unowned(object: KubernetesObject): KubernetesObject {
  const { managedFields: _managedFields, ...metadata } = object.metadata;
  return { ...object, metadata };
}

function noSuchObject(request: ResourceRequest, uid: string): Error {
  const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
  return conflict(request.ref, request.name, why);
}
