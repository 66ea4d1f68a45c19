/**
 * APF's work estimator: a request's expected cost, from its path, query and headers and from the watch cache,
 * whose counts and sizes are those of the objects that will be sent.
 */
import {
  estimateList,
  estimateWrite,
  listBytes,
  ONE_SEAT,
  STREAMED_BYTES_MAX,
  type WorkEstimate,
} from "@quorate/flow";
import type { ObjectStores } from "@quorate/registry";
import type { Exchange } from "../exchange.ts";

/** A decoded body takes this multiple of its size in memory, including the raw body. */
const DECODED = 6;
/** If responses are audited, a list is also decoded and serialized again. */
const RECORDED = 6;

/** The memory that a request body takes. */
export function bodyMemory(bytes: number): number {
  return bytes * DECODED;
}

/** `widest`: the most seats that one request may take at its priority level. */
export function estimateWork(stores: ObjectStores, exchange: Exchange, widest: number): WorkEstimate {
  switch (exchange.info.verb) {
    case "list":
      return estimateReading(stores, exchange, widest);
    case "watch":
      return sendsInitialEvents(exchange) ? estimateReading(stores, exchange, widest) : ONE_SEAT;
    case "create":
    case "update":
    case "patch":
    case "delete":
      return estimateChange(stores, exchange, widest);
    default:
      return ONE_SEAT;
  }
}

function estimateReading(stores: ObjectStores, exchange: Exchange, widest: number): WorkEstimate {
  const { info, resource, query, audit } = exchange;
  const extent = resource && stores.findExtent(resource);
  // A list by name reads one object.
  if (!extent || info.name !== "") return ONE_SEAT;
  const limit = query.text === "" ? 0 : Number(query.text1("limit")) || 0;
  const bytes = listBytes({
    count: extent.countIn(info.namespace),
    averageBytes: extent.averageBytes,
    limit,
  });
  const held = Math.min(bytes, STREAMED_BYTES_MAX);
  const recorded = info.verb === "list" && audit?.wantsResponse ? bytes * RECORDED : 0;
  return estimateList(bytes, held + recorded, widest);
}

function sendsInitialEvents({ query }: Exchange): boolean {
  if (query.text === "") return true;
  const version = query.text1("resourceVersion");
  return version === "" || version === "0" || query.isTrue("sendInitialEvents");
}

function estimateChange(stores: ObjectStores, exchange: Exchange, widest: number): WorkEstimate {
  const { info, resource, headers, seatPart } = exchange;
  const held = bodyMemory(Number(headers["content-length"] ?? 0) || 0);
  // Tokens have no watchers, though many may watch their service accounts.
  const isToken = info.resource === "serviceaccounts" && info.subresource === "token";
  const extent = isToken ? undefined : resource && stores.findExtent(resource);
  const work = estimateWrite(extent?.watchesOf(info.namespace, info.name) ?? 0, held, widest);
  return seatPart === undefined ? work : { ...work, initialSeats: seatPart };
}
