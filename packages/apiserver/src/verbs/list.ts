/** GET of a collection. */
import { parseListOptions } from "../request/list-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { LIST_OFFER } from "../response/media-type.ts";
import { STAGE } from "../timing/stage-times.ts";

/** Responds with the list, piece by piece as the client reads. */
export async function listObjects(request: ResourceRequest): Promise<void> {
  const { exchange, codec } = request;
  const { representation } = request.api;
  const media = representation.negotiate(exchange, LIST_OFFER, codec);
  const options = parseListOptions(request.query, request.resource, request.namespace, request.api.stores);
  const reached = () => void exchange.timing.enter(STAGE.cache);
  const result = await request.enterStore().list({ ...options, reached });
  await representation.sendList(exchange, result, codec, media);
}
