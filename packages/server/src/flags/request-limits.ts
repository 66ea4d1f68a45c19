/** Turns flags into request limits: seats, requests in flight, memory and timeouts. */
import { totalmem } from "node:os";
import type { Limits } from "@quorate/apiserver";
import { DEFAULT_LIMITS } from "@quorate/apiserver/limits";
import { CodedError } from "@quorate/base";
import type { ServeFlags } from "./serve-flags.ts";

/** Bound: only a flood of requests would use more. */
const MEMORY_MAX = 4 * 1024 ** 3;
/** The default share of the available memory that requests may hold. */
const MEMORY_PART = 0.25;

/** Bound: with less, a few ordinary writes would wait for each other. */
const MEMORY_MIN = 16 * 1024 ** 2;

/** A share of the memory available to this process, respecting a container's limit. */
function defaultMemory(): number {
  const constrained = process.constrainedMemory?.() ?? 0;
  const total = constrained > 0 ? Math.min(constrained, totalmem()) : totalmem();
  return Math.min(total * MEMORY_PART, MEMORY_MAX);
}

/** With APF the two in-flight limits are added up. Without it, or if both are 0, a 0 means no limit. */
export function requestLimits(flags: ServeFlags): Partial<Limits> {
  const { maxRequestsInflight: reading, maxMutatingRequestsInflight: writing } = flags;
  const isFair = flags.enablePriorityAndFairness && reading + writing > 0;
  if (flags.maxRequestMemory > 0 && flags.maxRequestMemory < MEMORY_MIN) {
    const given = `--max-request-memory ${flags.maxRequestMemory}`;
    throw new CodedError("BAD_FLAGS", `${given} must be 0, or at least ${MEMORY_MIN} (16 MiB)`);
  }
  const most = (number: number) => (isFair ? number : number || Number.MAX_SAFE_INTEGER);
  return {
    requestTimeoutMs: flags.requestTimeout,
    minRequestTimeoutSeconds: flags.minRequestTimeout,
    readingInFlightMax: most(reading),
    mutatingInFlightMax: most(writing),
    isFair,
    requestBytesMax: flags.maxRequestMemory || defaultMemory(),
    goawayChance: flags.goawayChance,
    slowRequestMs: flags.slowRequestThreshold,
    streamsPerConnectionMax: flags.http2MaxStreamsPerConnection || DEFAULT_LIMITS.streamsPerConnectionMax,
    tunnelBytesPerSecond: flags.maxConnectionBytesPerSec,
    watchTerminationMs: flags.shutdownWatchTerminationGracePeriod,
    shutdownSendsRetryAfter: flags.shutdownSendRetryAfter,
  };
}
