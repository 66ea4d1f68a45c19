/** Truncated and legacy forms of an event. Both parse its JSON again, so only their users pay for them. */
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

/** The event, without its bodies if it is too large with them; undefined if it is too large even then. */
export function truncatedEvent(text: string, bytesMax: number): string | undefined {
  if (Buffer.byteLength(text) <= bytesMax) return text;
  const { requestObject, responseObject, ...event } = parseJson(text) as JsonObject;
  event.annotations = { ...objectIn(event, "annotations"), [TRUNCATED]: "true" };
  const short = goJson(event);
  return Buffer.byteLength(short) <= bytesMax ? short : undefined;
}

/** The line of `--audit-log-format=legacy`. */
export function legacyLine(text: string): string {
  const event = parseJson(text) as JsonObject;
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
