/**
 * Replays recorded requests against an APF configuration in simulated time, with their recorded arrival times
 * and durations. Rejected requests are not retried, although real clients would retry.
 */
import { ManualClock } from "@quorate/base";
import type { FlowConfiguration } from "./configuration.ts";
import { ONE_SEAT, type SeatRequest } from "./fair-queue.ts";
import { type FlowClass, FlowControl } from "./flow-control.ts";
import type { FlowAttributes, FlowUser } from "./schema-matcher.ts";

/** A recorded request. */
export interface RecordedRequest {
  readonly atMs: number;
  /** Without the time that it waited. */
  readonly ranMs: number;
  readonly user: FlowUser;
  readonly wanted: FlowAttributes;
  readonly seats: number;
}

/** The outcome for the requests of one FlowSchema. */
export interface RehearsedFlow {
  readonly schema: string;
  readonly level: string;
  readonly requests: number;
  readonly waited: number;
  readonly refused: number;
  /** Of all of them. */
  readonly p99WaitMs: number;
  readonly longestWaitMs: number;
}

/** The queue wait limit of a request whose own timeout is unknown: 15 s. */
const WAIT_MS_MAX = 15_000;
/** No request waits or executes this long after the last arrival. */
const REST_MS = 3_600_000;

interface Count {
  readonly flow: FlowClass;
  requests: number;
  refused: number;
  readonly waits: number[];
}

/** `requests` are in the order of their times. Flows are in the order in which schemas are tried. */
export function rehearse(
  requests: Iterable<RecordedRequest>,
  configuration: FlowConfiguration,
  seats: number,
): readonly RehearsedFlow[] {
  const clock = new ManualClock();
  const control = new FlowControl({ clock, seats });
  control.configure(configuration);
  control.start();
  const counts = new Map<string, Count>();
  let startMs: number | undefined;
  for (const { atMs, ranMs, user, wanted, seats: initialSeats } of requests) {
    startMs ??= atMs;
    clock.advance(Math.max(0, atMs - startMs - clock.now()));
    const flow = control.classify(user, wanted);
    const { name } = flow.schema;
    const count = counts.get(name) ?? { flow, requests: 0, refused: 0, waits: [] };
    counts.set(name, count);
    count.requests++;
    const work = initialSeats === 1 ? ONE_SEAT : { ...ONE_SEAT, initialSeats };
    const arrival = { user, namespace: wanted.namespace, work, waitMsMax: WAIT_MS_MAX, subject: undefined };
    const request = control.enter(flow, arrival);
    const decided = () => settle(request, count, clock, () => control.leave(flow, request), ranMs);
    if (request.state === "waiting") request.onDecided = decided;
    else decided();
  }
  control.stop();
  clock.advance(REST_MS);
  return control.classes.flatMap(({ schema }) => {
    const count = counts.get(schema.name);
    return count ? [resultOf(count)] : [];
  });
}

function settle(
  request: SeatRequest,
  count: Count,
  clock: ManualClock,
  leave: () => void,
  ranMs: number,
): void {
  const waitedMs = request.waitedMs(clock.now());
  if (waitedMs > 0) count.waits.push(waitedMs);
  if (request.state === "refused") count.refused++;
  else clock.setTimer(ranMs, leave);
}

function resultOf({ flow, requests, refused, waits }: Count): RehearsedFlow {
  const sorted = Float64Array.from(waits).sort();
  // Those that did not wait come first.
  const place = Math.ceil(requests * 0.99) - 1 - (requests - sorted.length);
  return {
    schema: flow.schema.name,
    level: flow.level.name,
    requests,
    waited: sorted.length,
    refused,
    p99WaitMs: place < 0 ? 0 : sorted[place]!,
    longestWaitMs: sorted[sorted.length - 1] ?? 0,
  };
}
