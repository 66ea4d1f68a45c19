/** PATCH of an object, its status or another part that has the object's kind. */

import type { JsonObject, KubernetesObject } from "@quorate/object";
import { bindNamespace } from "@quorate/object";
import { toStorage } from "../body/decode-object.ts";
import { apiForBody } from "../body/listed-objects.ts";
import { requireName } from "../body/object-identity.ts";
import { PatchBody, patchTypeOf } from "../body/patch-body.ts";
import { readBody } from "../body/read-body.ts";
import { parseWriteOptions } from "../request/write-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { mutate, type WriteKind, writeContext } from "./admit.ts";
import { applyObject } from "./apply.ts";
import { trackUpdate } from "./track-fields.ts";

/** Responds with the patched object; retries on a conflict. */
export async function patchObject(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec, resource } = request;
  const type = patchTypeOf(exchange.headers["content-type"], codec.kind.patchSchema !== undefined);
  if (type === "apply") return applyObject(request);
  const media = api.representation.negotiate(exchange, OBJECT_OFFER, codec);
  const bytes = await readBody(exchange, api.limits.bodyBytesMax);
  exchange.audit?.sentPatch(bytes);
  const options = parseWriteOptions(request.query, "PatchOptions");
  const { fieldValidation: validation } = options;
  const patch = new PatchBody(apiForBody(request), exchange, { type, bytes, validation }, request.kind);
  const write: WriteKind = { operation: "UPDATE", dryRun: options.dryRun, options: options.given };
  const context = writeContext(request, write);
  const writer = { manager: request.managerOf(options), now: context.now };
  // Safety: the spec is shared with the current state, so no plugin must be able to change it.
  const sharesSpec = () =>
    patch.sparesSpec &&
    request.subresource?.name === "status" &&
    api.admission.isReadOnly?.({ operation: "UPDATE", resource, subresource: "status" });
  const { object } = await request.enterStore().update(
    request.namespace,
    request.name,
    async (current) => {
      const live = codec.versioned(current as KubernetesObject);
      const { pacer } = exchange;
      const spec = sharesSpec() ? (live.spec as JsonObject | undefined) : undefined;
      const base = patch.copyOf(spec ? { ...live, spec: {} } : live);
      if (pacer.isLarge) await pacer.pause();
      const merged = patch.merge(base);
      if (pacer.isLarge) await pacer.pause();
      const patched = patch.decode(merged, spec);
      if (pacer.isLarge) await pacer.pause();
      bindNamespace(patched, request.namespace);
      requireName(patched, request.name);
      const tracking = trackUpdate(request, live, patched, writer);
      if (tracking !== undefined) await tracking;
      const next = toStorage(api, patched, resource);
      const pending = mutate(request, write, next, current);
      if (pending !== undefined) await pending;
      return next;
    },
    context,
    { sharesCurrent: true },
  );
  return api.representation.sendObject(exchange, 200, object, codec, media);
}
