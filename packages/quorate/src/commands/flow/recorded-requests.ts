/** Requests of an audit log as APF sees them, ours and kube-apiserver's alike. */
import { CodedError } from "@quorate/base";
import type { RecordedRequest } from "@quorate/flow";
import { type AuditEvent, durationMs, parseAuditEvent } from "../audit/audit-event.ts";
import { linesOf } from "../audit/audit-files.ts";

const SEATS = "quorate.io/seats";
const WAITED = "apiserver.latency.k8s.io/apf-queue-wait";
const LONG_SUBRESOURCES: ReadonlySet<string> = new Set(["attach", "exec", "proxy", "log", "portforward"]);
/** Bound: what a few hundred megabytes hold. */
const REQUESTS_MAX = 2_000_000;
const NS = { h: 3.6e6, m: 6e4, s: 1e3, ms: 1, µs: 1e-3, us: 1e-3, ns: 1e-6 } as const;

/** A duration as audit logs write it (`1.5s`, `12ms`), in milliseconds; 0 for what is none. */
function waitedMs(text: string | undefined): number {
  let ms = 0;
  for (const [, value, unit] of (text ?? "").matchAll(/([\d.]+)(h|ms|m|s|µs|us|ns)/g)) {
    ms += Number(value) * NS[unit as keyof typeof NS];
  }
  return ms;
}

/** The event that tells how long a request had its seats; undefined for the others of it. */
function requestOf(event: AuditEvent): RecordedRequest | undefined {
  const { stage, verb, objectRef, requestURI, annotations, impersonatedUser, user } = event;
  // A watch has seats until its response has begun.
  if (stage !== (verb === "watch" ? "ResponseStarted" : "ResponseComplete")) return undefined;
  if (verb === "proxy" || LONG_SUBRESOURCES.has(objectRef?.subresource ?? "")) return undefined;
  const requester = impersonatedUser ?? user;
  return {
    atMs: Date.parse(event.requestReceivedTimestamp),
    ranMs: Math.max(0, durationMs(event) - waitedMs(annotations?.[WAITED])),
    seats: Number(annotations?.[SEATS] ?? 1) || 1,
    user: { name: requester?.username ?? "", groups: requester?.groups ?? [] },
    wanted: {
      isResource: objectRef !== undefined,
      verb,
      group: objectRef?.apiGroup ?? "",
      resource: objectRef?.resource ?? "",
      subresource: objectRef?.subresource ?? "",
      namespace: objectRef?.namespace ?? "",
      path: requestURI.split("?")[0]!,
    },
  };
}

/** In arrival order. Throws BAD_FLAGS where the log has no requests, or too many. */
export async function readRecordedRequests(file: string): Promise<readonly RecordedRequest[]> {
  const requests: RecordedRequest[] = [];
  const users = new Map<string, RecordedRequest["user"]>();
  for await (const line of linesOf(file)) {
    const event = parseAuditEvent(line);
    const request = event && requestOf(event);
    if (!request) continue;
    if (requests.length >= REQUESTS_MAX) {
      throw new CodedError("BAD_FLAGS", `${file} has more than ${REQUESTS_MAX} requests: give a part of it`);
    }
    // One object for all requests of a user: rules are looked up by it.
    const key = JSON.stringify(request.user);
    const user = users.get(key) ?? request.user;
    users.set(key, user);
    requests.push({ ...request, user });
  }
  if (requests.length === 0) {
    throw new CodedError(
      "BAD_FLAGS",
      `--audit-log ${file} has no finished request in it: it takes the log of --audit-log-path`,
    );
  }
  return requests.sort((a, b) => a.atMs - b.atMs);
}
