/** POST to a collection. */
import { bindNamespace } from "@quorate/object";
import { toStorage } from "../body/decode-object.ts";
import { dropRepeatedOwners } from "../body/owner-references.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { mutate, type WriteKind, writeContext } from "./admit.ts";
import { readSent } from "./read-sent.ts";
import { trackUpdate } from "./track-fields.ts";

/**
 * Safety: mutating admission must not see a client's values for these; many rules skip objects being deleted.
 */
const SERVER_FIELDS = [
  "uid",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
] as const;

/** Responds with a 201 and the object as it is stored. */
export async function createObject(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec } = request;
  const media = api.representation.negotiate(exchange, OBJECT_OFFER, codec);
  const sent = await readSent(request, request.kind, "CreateOptions");
  bindNamespace(sent.object, request.namespace);
  dropRepeatedOwners(exchange, sent.object);
  const { dryRun, given } = sent.options;
  const { metadata } = sent.object;
  for (const field of SERVER_FIELDS) if (metadata[field] !== undefined) delete metadata[field];
  const { name } = metadata;
  const write: WriteKind = { operation: "CREATE", dryRun, options: given, name };
  const context = writeContext(request, write);
  const writer = { manager: request.managerOf(sent.options), now: context.now };
  const { pacer } = exchange;
  if (pacer.isLarge) await pacer.pause();
  const tracking = trackUpdate(request, undefined, sent.object, writer);
  if (tracking !== undefined) await tracking;
  const object = toStorage(api, sent.object, request.resource);
  const pending = mutate(request, write, object, undefined);
  if (pending !== undefined) await pending;
  const created = await request.enterStore().create(object, context);
  return api.representation.sendObject(exchange, 201, created, codec, media);
}
