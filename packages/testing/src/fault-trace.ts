/** The trace of injected faults, and its validation for a replay. */
import { CodedError } from "@quorate/base";
import { FAULT_KINDS, type FaultKind, type RequestName } from "./fault-order.ts";

/** An injected fault. */
export interface GivenFault extends RequestName {
  readonly fault: FaultKind;
}

/** With everything needed to replay it. */
export interface TracedFault extends GivenFault {
  /** The place of the request among those of the same verb, object and client, from 1. */
  readonly nth: number;
  /** As in the order; of a dropped watch, since it began. */
  readonly ms: number;
  readonly webhook?: string;
  /** Of a lagging watch: the number of the delayed event, from 1. */
  readonly news?: number;
  /** Of a stale read: by how many revisions. */
  readonly behind?: number;
  /** Of a leader change: whether the write was applied. */
  readonly isCommitted?: boolean;
}

const TEXTS = ["verb", "resource", "namespace", "name", "userAgent"];

/** Throws BAD_FAULT that names entry and field. */
export function checkFaultTrace(trace: unknown): asserts trace is readonly TracedFault[] {
  const fail = (what: string) =>
    new CodedError("BAD_FAULT", `replay${what}: give it what faults.trace or test-env --trace has made`);
  if (!Array.isArray(trace)) throw fail(" is no list");
  for (const [at, entry] of trace.entries()) {
    const one = { behind: 0, ...entry };
    const wrong =
      (FAULT_KINDS.includes(one.fault) ? undefined : "fault") ??
      TEXTS.find((field) => typeof one[field] !== "string") ??
      ["nth", "ms", "behind"].find((field) => !(Number.isFinite(one[field]) && one[field] >= 0));
    if (wrong) throw fail(`[${at}].${wrong} is missing or wrong`);
  }
}
