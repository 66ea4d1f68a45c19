/** PodLogOptions: validated as in kube-apiserver, and converted to the kubelet's query. */
import type { FeatureGates } from "@quorate/base/feature-gates";
import {
  badRequest,
  type FieldError,
  forbidden,
  formatTime,
  invalid,
  invalidObject,
  notSupported,
  parseTime,
} from "@quorate/object";
import type { RequestQuery } from "../request/request-query.ts";

const STREAMS = ["All", "Stderr", "Stdout"];
const GO_TIME = "2006-01-02T15:04:05Z07:00";

/** The query for the kubelet. Throws a 400 or 422 that names what is wrong. */
export function logQuery(query: RequestQuery, podName: string, gates: FeatureGates): string {
  const tailLines = query.integer("tailLines");
  const limitBytes = query.integer("limitBytes");
  const sinceSeconds = query.integer("sinceSeconds");
  const since = query.text1("sinceTime");
  const sinceMs = since === "" || since === "null" ? undefined : parseTime(since);
  if (Number.isNaN(sinceMs)) throw badRequest(unreadableTime(since));
  const errors: FieldError[] = [];
  if (tailLines !== undefined && tailLines < 0) {
    errors.push(invalid("tailLines", tailLines, "must be greater than or equal to 0"));
  }
  if (limitBytes !== undefined && limitBytes < 1) {
    errors.push(invalid("limitBytes", limitBytes, "must be greater than 0"));
  }
  if (sinceSeconds !== undefined && query.has("sinceTime")) {
    errors.push(forbidden("[]", "at most one of `sinceTime` or `sinceSeconds` may be specified"));
  } else if (sinceSeconds !== undefined && sinceSeconds < 1) {
    errors.push(invalid("sinceSeconds", sinceSeconds, "must be greater than 0"));
  }
  const splitsStreams = gates.isEnabled("PodLogsQuerySplitStreams");
  const stream = query.has("stream") ? query.text1("stream") : "All";
  if (!splitsStreams) {
    if (query.has("stream")) errors.push(forbidden("stream", "may not be specified"));
  } else {
    if (!STREAMS.includes(stream)) errors.push(notSupported("stream", stream, STREAMS));
    if (stream !== "All" && tailLines !== undefined) {
      errors.push(forbidden("[]", "`tailLines` and specific `stream` are mutually exclusive for now"));
    }
  }
  if (errors.length > 0) throw invalidObject({ group: "", kind: "PodLogOptions" }, podName, errors);
  const asked = new URLSearchParams();
  for (const name of ["follow", "previous", "timestamps"]) if (query.isTrue(name)) asked.append(name, "true");
  for (const [name, value] of Object.entries({ tailLines, limitBytes, sinceSeconds })) {
    if (value !== undefined) asked.append(name, String(value));
  }
  if (sinceMs !== undefined) asked.append("sinceTime", formatTime(sinceMs));
  if (splitsStreams) asked.append("stream", stream);
  return asked.toString();
}

function unreadableTime(text: string): string {
  const quoted = JSON.stringify(text);
  return `parsing time ${quoted} as "${GO_TIME}": cannot parse ${quoted} as "2006"`;
}
