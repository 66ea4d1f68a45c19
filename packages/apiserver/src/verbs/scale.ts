/**
 * The scale subresource: a view of an object's replica count in the shape of autoscaling/v1 Scale. A write
 * changes spec.replicas of the object and nothing else.
 */
import {
  badRequest,
  conflict,
  type GroupVersionKind,
  invalid,
  invalidObject,
  type JsonObject,
  type KubernetesObject,
  type ManagedFieldsEntry,
  numberIn,
  type Ownership,
  ownershipAfterScale,
  scaleOwnership,
} from "@quorate/object";
import type { WriteContext } from "@quorate/registry";
import { scaleTracking } from "@quorate/schema";
import { readConfiguration, requireConfigurationOf } from "../body/apply-body.ts";
import { check } from "../body/decode-object.ts";
import { PatchBody, patchTypeOf } from "../body/patch-body.ts";
import { readBody } from "../body/read-body.ts";
import { parseWriteOptions, type WriteOptions } from "../request/write-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { type MediaType, OBJECT_OFFER, type Offer } from "../response/media-type.ts";
import { admissionRequest, type WriteKind, writeContext } from "./admit.ts";
import { readPointOf } from "./read-point.ts";
import { readSent } from "./read-sent.ts";

const SCALE: GroupVersionKind = { group: "autoscaling", version: "v1", kind: "Scale" };
/** Compat: the initial value of a write if a custom resource has no replicas yet. */
const UNSET_REPLICAS = -(2 ** 31);
const SCALE_OFFER: Offer = { ...OBJECT_OFFER, forms: ["", "Table"] };

/** Responds with the Scale of an object. */
export async function getScale(request: ResourceRequest): Promise<void> {
  const media = negotiate(request);
  const point = await readPointOf(request);
  const stored = await request.enterStore().get(request.namespace, request.name, point);
  send(request, scaleOf(request, stored.decode()), media);
}

/** Computes the new Scale from a copy of the current one, with its managedFields. */
type ChangeScale = (scale: KubernetesObject, before: KubernetesObject, now: string) => KubernetesObject;

/** Sets the replicas of an object from a Scale. */
export async function updateScale(request: ResourceRequest): Promise<void> {
  const media = negotiate(request);
  const sent = await readSent(request, SCALE, "UpdateOptions");
  requireName(request, sent.object);
  const options = { ...sent.options, uid: sent.object.metadata.uid };
  await write(request, media, options, () => structuredClone(sent.object));
}

/** Sets the replicas of an object from a patch of its Scale. */
export async function patchScale(request: ResourceRequest): Promise<void> {
  const { api, exchange } = request;
  const type = patchTypeOf(exchange.headers["content-type"], request.codec.kind.patchSchema !== undefined);
  const media = negotiate(request);
  const bytes = await readBody(exchange, api.limits.bodyBytesMax);
  const options = parseWriteOptions(request.query, "PatchOptions", type === "apply");
  const { fieldValidation: validation, fieldManager: manager, force } = options;
  if (type === "apply") {
    const config = await readConfiguration(api, exchange, bytes, validation);
    requireConfigurationOf(SCALE, config);
    return write(request, media, options, (_scale, before, now) => {
      const applied = scaleTracking(api.schema).apply(before, config, { manager, now }, force);
      return check(api, applied as unknown as JsonObject, SCALE, badRequest)
        .object as unknown as KubernetesObject;
    });
  }
  exchange.audit?.sentPatch(bytes);
  const patch = new PatchBody(api, exchange, { type, bytes, validation }, SCALE);
  return write(request, media, options, (scale) => patch.apply(scale));
}

async function write(
  request: ResourceRequest,
  media: MediaType,
  options: WriteOptions & { readonly uid?: string | undefined },
  change: ChangeScale,
): Promise<void> {
  const { schema, admission } = request.api;
  const { dryRun, given } = options;
  const kind: WriteKind = { operation: "UPDATE", dryRun, kind: SCALE, options: given };
  const { admit: _admit, ...context } = writeContext(request, kind);
  const { scale: access } = request.codec.kind;
  const path = access.replicasPath ?? REPLICAS_PATH;
  const { object } = await request.enterStore().update(
    request.namespace,
    request.name,
    async (current) => {
      const object = current as KubernetesObject;
      const before = scaleOf(request, object, UNSET_REPLICAS);
      before.metadata.managedFields = scaleOwnership(
        object.metadata.managedFields,
        path,
      ) as ManagedFieldsEntry[];
      const scale = change(structuredClone(before), before, context.now);
      requireName(request, scale);
      scale.metadata.namespace = before.metadata.namespace;
      if (!options.isApply) {
        const writer = { manager: request.managerOf(options), now: context.now };
        scaleTracking(schema).update(before, scale, writer);
      }
      await admission.mutate(admissionRequest(request, kind, scale, before));
      validateScale(request, scale, before);
      if (numberIn(scale.spec, "replicas") === UNSET_REPLICAS) {
        throw badRequest(`the spec replicas field ".${path.join(".")}" cannot be empty`);
      }
      await admission.validate(admissionRequest(request, kind, scale, before));
      access.write(object, numberIn(scale.spec, "replicas"));
      setOwnership(object, scale, path);
      return object;
    },
    context satisfies WriteContext,
    { preconditions: { uid: options.uid } },
  );
  const written = object.decode();
  if (access.read(written, UNSET_REPLICAS).replicas === UNSET_REPLICAS) {
    request.exchange.warn(`.${path.join(".")} is not in the schema of the resource, and was pruned`);
  }
  send(request, scaleOf(request, written, 0), media);
}

const REPLICAS_PATH = ["spec", "replicas"];

/** An object that was stored without managed fields gets none from its Scale. */
function setOwnership(object: KubernetesObject, scale: KubernetesObject, path: readonly string[]): void {
  const { managedFields: entries } = object.metadata;
  const ofScale = (scale.metadata.managedFields ?? []) as unknown as Ownership;
  const after = ownershipAfterScale(entries, ofScale, path, object.apiVersion);
  if (after.length > 0) object.metadata.managedFields = after as ManagedFieldsEntry[];
  else delete object.metadata.managedFields;
}

function validateScale(request: ResourceRequest, scale: KubernetesObject, before: KubernetesObject): void {
  const { resourceVersion, uid } = scale.metadata;
  if (uid && uid !== before.metadata.uid) {
    const why = `UID in precondition: ${uid}, UID in object meta: ${before.metadata.uid}`;
    const scaleRef = { ...request.ref, resource: `${request.ref.resource}/scale` };
    throw conflict(scaleRef, request.name, `Precondition failed: ${why}`);
  }
  // Compat: "0" is no precondition for the built-in kinds, which allow unconditional updates.
  const isUnconditional = !resourceVersion || (resourceVersion === "0" && !request.resource.customKind);
  if (!isUnconditional && resourceVersion !== before.metadata.resourceVersion) {
    throw conflict(request.ref, request.name);
  }
  const replicas = numberIn(scale.spec, "replicas");
  // Custom resources get this error from their own validation, which names their CRD's specReplicasPath.
  if (replicas >= 0 || request.resource.customKind !== undefined) return;
  const error = invalid("spec.replicas", replicas, "must be greater than or equal to 0");
  throw invalidObject(SCALE, request.name, [error]);
}

function requireName(request: ResourceRequest, { metadata }: KubernetesObject): void {
  const { name = "", namespace = "" } = metadata;
  if (name !== request.name) {
    throw badRequest(`the name of the object (${name}) does not match the name on the URL (${request.name})`);
  }
  if (namespace !== "" && namespace !== request.namespace) {
    const url = `the namespace on the URL (${request.namespace})`;
    throw badRequest(`the namespace of the object (${namespace}) does not match ${url}`);
  }
}

function scaleOf(request: ResourceRequest, object: KubernetesObject, unset?: number): KubernetesObject {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const { replicas, statusReplicas, selector } = request.codec.kind.scale.read(object, unset);
  const scale: JsonObject = {
    kind: SCALE.kind,
    apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: { replicas },
    status: { replicas: statusReplicas, ...(selector === "" ? {} : { selector }) },
  };
  return check(request.api, scale, SCALE, badRequest).object as unknown as KubernetesObject;
}

function negotiate(request: ResourceRequest): MediaType {
  return request.api.representation.negotiate(request.exchange, SCALE_OFFER);
}

function send(request: ResourceRequest, scale: KubernetesObject, media: MediaType): void {
  request.api.representation.sendValue(request.exchange, 200, SCALE, scale, media);
}
