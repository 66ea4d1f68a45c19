/**
 * The interface to a tracer: it decides for every request whether to sample it, and receives the sampled
 * ones.
 */
import type { RequestRecord } from "./request-record.ts";
import type { TraceContext } from "./stage-times.ts";

/** Samples requests, and receives their records. */
export interface RequestTracer {
  /**
   * `traceparent`: the client's header. `isTrusted`: its sampling decision is honoured. Undefined if the
   * request is not sampled.
   */
  begin(traceparent: string | undefined, isTrusted: boolean): TraceContext | undefined;
  /** `name`: the method and the kind of path, without names. */
  ended(name: string, record: RequestRecord, trace: TraceContext): void;
}

/** The `traceparent` header for the next server. */
export function traceparentOf({ traceId, spanId }: TraceContext): string {
  return `00-${traceId}-${spanId}-01`;
}
