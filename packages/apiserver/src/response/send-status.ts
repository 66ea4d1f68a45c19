/**
 * Writes a Status as the response, in the encoding that the client requested if that is available, else as
 * JSON.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { goJson, type StatusError } from "@quorate/object";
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

/** `status.code` is the HTTP status; `details.retryAfterSeconds` becomes a Retry-After header. */
export function sendStatus(exchange: Exchange, error: StatusError): void {
  const { status } = error;
  exchange.audit?.respondedStatus(status);
  const media = mediaOf(exchange);
  const extra: OutgoingHttpHeaders = {};
  if (status.details?.retryAfterSeconds) extra["retry-after"] = String(status.details.retryAfterSeconds);
  if (status.code === 429 && extra["retry-after"] === undefined) extra["retry-after"] = "1";
  // Compat: the 406 of a route is always indented.
  const isRouteError = status.code === 406 && status.details !== undefined;
  const pretty = isRouteError || wantsPretty(exchange.query.text1("pretty"), exchange.headers["user-agent"]);
  const json = Buffer.from(goJson(status));
  exchange.respond(
    status.code,
    CONTENT_TYPES[media.encoding],
    // JSON is YAML too, and thousands of causes would take the YAML writer seconds.
    isLargeYaml(json, media) ? json : objectBody(json, pretty ? { ...media, pretty } : media),
    extra,
  );
}

/** A header that can't be satisfied still gets its error: as JSON. */
function mediaOf(exchange: Exchange): MediaType {
  try {
    const media = negotiate(exchange.headers.accept, PLAIN_OFFER);
    return media.encoding === "protobuf" ? JSON_MEDIA : media;
  } catch {
    return JSON_MEDIA;
  }
}
