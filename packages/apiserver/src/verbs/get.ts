/** GET of one object, or of its status. */
import { badRequest } from "@quorate/object";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { readPointOf } from "./read-point.ts";

/** Responds with the object, as of the resourceVersion that the query names. */
export async function getObject(request: ResourceRequest): Promise<void> {
  const { exchange, codec } = request;
  const { representation } = request.api;
  const media = representation.negotiate(exchange, OBJECT_OFFER, codec);
  if (request.query.isTrue("export")) {
    throw badRequest("the export parameter, deprecated since v1.14, is no longer supported");
  }
  const pending = readPointOf(request);
  const point = pending instanceof Promise ? await pending : pending;
  const stored = await request.enterStore().get(request.namespace, request.name, point);
  return representation.sendObject(exchange, 200, stored, codec, media);
}
