/** GET of a collection. */
import { parseListOptions, readShardSelector } from "../request/list-options.ts";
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
  const shard = readShardSelector(request.query, request.api.schema.gates);
  const shardSelector = shard && (await shard);
  const result = await request.enterStore().list({ ...options, reached, shardSelector });
  await representation.sendList(exchange, shard ? { ...result, shardSelector } : result, codec, media);
}
