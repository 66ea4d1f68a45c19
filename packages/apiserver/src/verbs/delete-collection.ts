/** DELETE of a collection: what the selectors match, object by object. The response is the list of them. */

import { invalid } from "@quorate/object";
import { invalidDeleteOptions, UNSAFE_OPTION } from "../request/delete-options.ts";
import { parseListOptions, readShardSelector } from "../request/list-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { LIST_OFFER } from "../response/media-type.ts";
import { type WriteKind, writeContext } from "./admit.ts";
import { readDeleteOptions } from "./delete.ts";

/** Responds with the list of what was to be deleted; objects that are gone already are no failure. */
export async function deleteCollection(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec } = request;
  const media = api.representation.negotiate(exchange, LIST_OFFER, codec);
  const selected = parseListOptions(request.query, request.resource, request.namespace);
  const shardSelector = await readShardSelector(request.query, api.schema.gates);
  const list = { ...selected, shardSelector };
  const { options, dryRun, given } = await readDeleteOptions(request);
  if (given[UNSAFE_OPTION] === true) {
    const why = "is not allowed with DELETECOLLECTION, try again after removing the option";
    throw invalidDeleteOptions([invalid(UNSAFE_OPTION, true, why)]);
  }
  const write: WriteKind = { operation: "DELETE", dryRun, options: given };
  const { admit, ...context } = writeContext(request, write);
  const result = await request.enterStore().deleteCollection(list, options, {
    ...context,
    // Compat: admission sees the options as they were given, without each object's grace period.
    admit: admit && ((next, current) => admit(next, current)),
  });
  await api.representation.sendList(exchange, { ...result, shardSelector }, codec, media);
}
