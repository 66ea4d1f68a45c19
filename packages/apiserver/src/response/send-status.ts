/**
 * Writes a Status as the response, in the encoding that the client requested if that is available, else as
 * JSON.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { type GroupVersionKind, goJson, type JsonObject, type StatusError } from "@quorate/object";
import { encodeProtobuf, type SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";
import {
  CONTENT_TYPES,
  JSON_MEDIA,
  type MediaType,
  negotiate,
  PLAIN_OFFER,
  wantsPretty,
} from "./media-type.ts";
import { isLargeYaml, objectBody } from "./object-body.ts";

/** The kind of a Status. */
export const STATUS_KIND: GroupVersionKind = { group: "", version: "v1", kind: "Status" };

/** `status.code` is the HTTP status; `details.retryAfterSeconds` becomes a Retry-After header. */
export function sendStatus(exchange: Exchange, error: StatusError, schema: SchemaRegistry): void {
  const { status } = error;
  exchange.audit?.respondedStatus(status);
  const media = mediaOf(exchange);
  const extra: OutgoingHttpHeaders = {};
  // Compat: not for every 429. With the header, client-go would repeat a denied eviction ten times.
  const seconds = status.details?.retryAfterSeconds ?? 0;
  if (seconds > 0) extra["retry-after"] = String(seconds);
  const body =
    media.encoding === "protobuf"
      ? encodeProtobuf(schema, STATUS_KIND, status as unknown as JsonObject)
      : textBody(exchange, error, media);
  exchange.respond(status.code, CONTENT_TYPES[media.encoding], body, extra);
}

function textBody(exchange: Exchange, { status }: StatusError, media: MediaType): Buffer {
  // Compat: the 406 of a route is always indented.
  const isRouteError = status.code === 406 && status.details !== undefined;
  const pretty = isRouteError || wantsPretty(exchange.query.text1("pretty"), exchange.headers["user-agent"]);
  const json = Buffer.from(goJson(status));
  // JSON is YAML too, and thousands of causes would take the YAML writer seconds.
  return isLargeYaml(json, media) ? json : objectBody(json, pretty ? { ...media, pretty } : media);
}

/** A header that can't be satisfied still gets its error: as JSON. */
function mediaOf(exchange: Exchange): MediaType {
  try {
    return negotiate(exchange.headers.accept, PLAIN_OFFER);
  } catch {
    return JSON_MEDIA;
  }
}
