/** The forms of an event. The truncated and legacy ones parse its JSON again: only their users pay for it. */
import { escapeControlCharacters } from "@quorate/base";
import {
  goJson,
  goQuote,
  type JsonObject,
  numberIn,
  objectIn,
  parseJson,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** The annotation of an event that lacks a body which its level includes. */
export const TRUNCATED = "audit.k8s.io/truncated";

/**
 * An event with a large list. Copying it as one string would stall other requests. `head + tail` is the event
 * with an empty list.
 */
export interface ChunkedEvent {
  readonly head: string;
  /** The items as JSON, with control characters escaped. */
  readonly chunks: readonly Buffer[];
  readonly tail: string;
}

/** Bound: the text that is escaped, encoded or sent at once. */
export const CHUNK_LENGTH: number = 1 << 20;

/** A part of an event's JSON as it is written. */
export function chunkOf(json: string): Buffer {
  return Buffer.from(escapeControlCharacters(json, "json"));
}

/** One line of JSON, without its line end. */
export type AuditEvent = string | ChunkedEvent;

/** Its size in UTF-8. */
export function eventBytes(event: AuditEvent): number {
  if (typeof event === "string") return Buffer.byteLength(event);
  return event.chunks.reduce((sum, { length }) => sum + length, Buffer.byteLength(event.head + event.tail));
}

/** The event, without its bodies if it is too large with them; undefined if it is too large even then. */
export function truncatedEvent(whole: AuditEvent, bytesMax: number): AuditEvent | undefined {
  if (eventBytes(whole) <= bytesMax) return whole;
  const { requestObject, responseObject, ...event } = parseWithoutChunks(whole);
  event.annotations = { ...objectIn(event, "annotations"), [TRUNCATED]: "true" };
  const short = goJson(event);
  return Buffer.byteLength(short) <= bytesMax ? short : undefined;
}

/** The line of `--audit-log-format=legacy`. */
export function legacyLine(whole: AuditEvent): string {
  const event = parseWithoutChunks(whole);
  const groupsOf = (user: unknown) =>
    stringsIn(user, "groups")
      .map((group) => goQuote(group))
      .join(",");
  const fields = {
    id: stringIn(event, "auditID"),
    stage: stringIn(event, "stage"),
    ip: stringsIn(event, "sourceIPs")[0] ?? "<unknown>",
    method: stringIn(event, "verb"),
    user: stringIn(event.user, "username") || "<none>",
    groups: groupsOf(event.user) || "<none>",
    as: stringIn(event.impersonatedUser, "username") || "<self>",
    asgroups: groupsOf(event.impersonatedUser) || "<lookup>",
    "user-agent": stringIn(event, "userAgent"),
    namespace: stringIn(event.objectRef, "namespace") || "<none>",
    uri: stringIn(event, "requestURI"),
    response: event.responseStatus ? String(numberIn(event.responseStatus, "code")) : "<deferred>",
  };
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${goQuote(value)}`);
  return `${stringIn(event, "requestReceivedTimestamp")} AUDIT: ${pairs.join(" ")}`;
}

function parseWithoutChunks(event: AuditEvent): JsonObject {
  return parseJson(typeof event === "string" ? event : event.head + event.tail) as JsonObject;
}
