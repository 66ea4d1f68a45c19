/** The port to whoever collects traces: it is asked about every request, and told of those it wanted. */
import type { RequestRecord } from "./request-record.ts";
import type { TraceContext } from "./stage-times.ts";

/** Chooses requests, and gets where their time went. */
export interface RequestTracer {
  /**
   * `traceparent`: the client's header. `isTrusted`: its word on what is recorded counts. Undefined where
   * this request is not.
   */
  begin(traceparent: string | undefined, isTrusted: boolean): TraceContext | undefined;
  /** `name`: the method and the kind of path, without names. */
  ended(name: string, record: RequestRecord, trace: TraceContext): void;
}

/** The header that tells the next server. */
export function traceparentOf({ traceId, spanId }: TraceContext): string {
  return `00-${traceId}-${spanId}-01`;
}
