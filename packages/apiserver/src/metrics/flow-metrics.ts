/**
 * The metrics of API Priority and Fairness (APF), under kube-apiserver's names. Nothing is counted here: each
 * family reads the counters of `FlowControl` at scrape time.
 */
import type { Clock } from "@quorate/base";
import type { FlowControl, Level, SchemaUsage, TimedRatio } from "@quorate/flow";
import {
  type Distribution,
  histogramSamples,
  type Labels,
  type Sample,
  type Family as Scraped,
} from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ReadWriteUse } from "./read-write-use.ts";

/** A family whose samples are read at each scrape. */
type Family = Omit<Scraped, "values"> & { readonly samples: () => Sample[] };

const PREFIX = "apiserver_flowcontrol_";
const MS_PER_SECOND = 1_000;
/** kube-apiserver's estimate of a request's duration. */
const GUESSED_MS = 3;

/** Metrics by FlowSchema and priority level. */
function usageFamilies(control: FlowControl): Family[] {
  const labelsOf = ({ schema, level }: SchemaUsage): Labels => ({
    priority_level: level,
    flow_schema: schema,
  });
  const all = <T>(of: (usage: SchemaUsage) => T[]): T[] => [...control.usages].flatMap(of);
  const one = (
    type: "counter" | "gauge",
    name: string,
    help: string,
    of: (usage: SchemaUsage) => number,
  ): Family => ({
    name,
    type,
    help,
    samples: () => all((usage) => [{ labels: labelsOf(usage), value: of(usage) }]),
  });
  const histogram = (
    name: string,
    help: string,
    of: (usage: SchemaUsage) => readonly (readonly [Labels, Distribution])[],
  ): Family => ({
    name,
    type: "histogram",
    help,
    samples: () =>
      all((usage) =>
        of(usage).flatMap(([labels, from]) =>
          histogramSamples(PREFIX + name, { ...labelsOf(usage), ...labels }, from),
        ),
      ),
  });
  return [
    {
      name: "rejected_requests_total",
      type: "counter",
      help: "Requests that were not run, by reason",
      samples: () =>
        all((usage) =>
          [...usage.refused].map(([reason, value]) => ({ labels: { ...labelsOf(usage), reason }, value })),
        ),
    },
    one("counter", "dispatched_requests_total", "Requests that were run", (usage) => usage.dispatched),
    one("gauge", "current_inqueue_requests", "Requests that wait", (usage) => usage.waiting),
    one("gauge", "current_inqueue_seats", "Seats that requests wait for", (usage) => usage.seatsWaiting),
    one("gauge", "current_executing_requests", "Requests that run", (usage) => usage.running),
    one("gauge", "current_executing_seats", "Seats that are taken", (usage) => usage.seatsInUse),
    one(
      "counter",
      "request_dispatch_no_accommodation_total",
      "How often the next in line found too few free seats",
      (usage) => usage.unaccommodated,
    ),
    histogram(
      "request_queue_length_after_enqueue",
      "Length of a queue with the request that came",
      (usage) => [[{}, usage.queueLengths]],
    ),
    histogram("request_wait_duration_seconds", "How long requests waited", (usage) => [
      [{ execute: "true" }, usage.waitedToRun],
      [{ execute: "false" }, usage.waitedInVain],
    ]),
    histogram("request_execution_seconds", "How long requests ran; of watches, their start", (usage) => [
      [{ type: "regular" }, usage.ran],
      [{ type: "watch" }, usage.watchesBegan],
    ]),
    histogram("watch_count_samples", "Watches that hear of a change", (usage) => [[{}, usage.watches]]),
    histogram("work_estimated_seats", "Seats that requests were counted with", (usage) => [
      [{}, usage.seats],
    ]),
  ];
}

/** Metrics by priority level. */
function levelFamilies(control: FlowControl): Family[] {
  const one = (
    name: string,
    help: string,
    of: (level: Level) => number,
    aggregator?: Family["aggregator"],
  ): Family => ({
    name,
    type: "gauge",
    help,
    aggregator,
    samples: () =>
      [...control.levels.values()].map((level) => ({
        labels: { priority_level: level.name },
        value: of(level),
      })),
  });
  const timed = (
    name: string,
    help: string,
    of: (level: Level) => readonly (readonly [Labels, TimedRatio])[],
  ): Family => ({
    name,
    type: "histogram",
    help,
    samples: () =>
      [...control.levels.values()].flatMap((level) =>
        of(level).flatMap(([labels, { times }]) =>
          histogramSamples(PREFIX + name, { ...labels, priority_level: level.name }, times),
        ),
      ),
  });
  return [
    one("nominal_limit_seats", "Seats by the level's shares", ({ bounds }) => bounds.nominal),
    one("lower_limit_seats", "Seats that the level keeps in any case", ({ bounds }) => bounds.lower),
    one(
      "upper_limit_seats",
      "Seats that the level may have with what it borrows",
      ({ bounds }) => bounds.upper,
    ),
    one("current_limit_seats", "Seats that the level has now", ({ queues }) => queues.limits.limit),
    one(
      "demand_seats_high_watermark",
      "Most seats asked for in the last period",
      ({ demand }) => demand.peak,
    ),
    one("demand_seats_average", "Seats asked for in the last period", ({ demand }) => demand.average),
    one("demand_seats_stdev", "Standard deviation of the seats asked for", ({ demand }) => demand.deviation),
    one("demand_seats_smoothed", "Seats asked for, smoothed", ({ demand }) => demand.smoothed),
    one("target_seats", "Seats that the level was to get", ({ target }) => target),
    one("current_r", "Virtual time", ({ queues }) => queues.r / MS_PER_SECOND, "max"),
    one(
      "dispatch_r",
      "Virtual time of the last dispatch",
      ({ queues }) => queues.dispatchedR / MS_PER_SECOND,
      "max",
    ),
    one(
      "latest_s",
      "Virtual start of the last request",
      ({ queues }) => queues.dispatchedNextR / MS_PER_SECOND,
      "max",
    ),
    {
      ...one("epoch_advance_total", "How often virtual time was set back", ({ queues }) => queues.epochs),
      type: "counter",
    },
    timed("priority_level_seat_utilization", "Part of the seats that are taken, over time", ({ seatUse }) => [
      [{ phase: "executing" }, seatUse],
    ]),
    timed("priority_level_request_utilization", "Requests as a part of what may be, over time", (level) => [
      [{ phase: "waiting" }, level.requestsWaiting],
      [{ phase: "executing" }, level.requestsRunning],
    ]),
    timed("demand_seats", "Seats asked for as a part of those there are, over time", ({ demandRatio }) => [
      [{}, demandRatio],
    ]),
  ];
}

/** Bounds of the non-empty queues' virtual start times; the second also accounts for executing requests. */
function boundFamilies(control: FlowControl): Family[] {
  const bounds = (name: string, help: string, isDiscounted: boolean): Family => ({
    name,
    type: "gauge",
    help,
    aggregator: "max",
    samples: () =>
      [...control.levels.values()].flatMap(({ name: level, queues }) => {
        const starts = queues.lines.map(
          ({ nextR, seatsInUse }) => (nextR - (isDiscounted ? seatsInUse * GUESSED_MS : 0)) / MS_PER_SECOND,
        );
        if (starts.length === 0) return [];
        return [
          { labels: { priority_level: level, bound: "min" }, value: Math.min(...starts) },
          { labels: { priority_level: level, bound: "max" }, value: Math.max(...starts) },
        ];
      }),
  });
  return [
    bounds("next_s_bounds", "Virtual starts of the next requests of all queues", false),
    bounds("next_discounted_s_bounds", "The same less the work that is under way", true),
  ];
}

/** Registers all APF metrics. */
export function registerFlowMetrics(
  registry: MetricsRegistry,
  control: FlowControl,
  use: ReadWriteUse,
  clock: Clock,
): void {
  const kinds = [...use.waiting, ...use.executing];
  const families: Family[] = [
    ...usageFamilies(control),
    ...levelFamilies(control),
    ...boundFamilies(control),
    {
      name: "seat_fair_frac",
      type: "gauge",
      help: "Part of what levels ask for that they get",
      aggregator: "average",
      samples: () => [{ labels: {}, value: control.fairFraction }],
    },
    {
      name: "read_vs_write_current_requests",
      type: "histogram",
      help: "Requests that read and that write as a part of what may be, over time",
      samples: () =>
        kinds.flatMap((one) => {
          one.passTo(clock.now());
          const labels = { phase: one.phase, request_kind: one.kind };
          return histogramSamples(`${PREFIX}read_vs_write_current_requests`, labels, one.ratio.times);
        }),
    },
  ];
  for (const family of families) registry.collect({ ...family, name: PREFIX + family.name }, family.samples);
  const help = "Number of requests that wait by request kind";
  registry.collect({ name: "apiserver_current_inqueue_requests", help, type: "gauge" }, () =>
    use.waiting.map(({ kind, count }) => ({ labels: { request_kind: kind }, value: count })),
  );
}
