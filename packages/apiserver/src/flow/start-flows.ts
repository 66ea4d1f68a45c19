/** Sets up API Priority and Fairness for one server: watches its configuration and registers its metrics. */
import type { Clock, Log } from "@quorate/base";
import { FlowControl } from "@quorate/flow";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ObjectStores } from "@quorate/registry";
import type { Limits } from "../limits.ts";
import { registerFlowMetrics } from "../metrics/flow-metrics.ts";
import { ReadWriteUse } from "../metrics/read-write-use.ts";
import { FlowConfigInformer } from "./flow-config-informer.ts";

/** Its dependencies. */
export interface FlowDependencies {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
  readonly registry: MetricsRegistry;
  readonly limits: Limits;
}

/** A running APF instance. */
export interface RunningFlows {
  readonly control: FlowControl;
  readonly use: ReadWriteUse;
  stop(): void;
}

/** A seat count that is effectively unlimited. */
const SEATS_MAX = 1_000_000;

/** Resolves once the stored configuration is in effect; undefined if APF is disabled. */
export async function startFlows(dependencies: FlowDependencies): Promise<RunningFlows | undefined> {
  const { stores, clock, log, registry, limits } = dependencies;
  const seats = limits.readingInFlightMax + limits.mutatingInFlightMax;
  if (!limits.isFair || seats <= 0 || seats > SEATS_MAX) return undefined;
  const { seatPart: part, requestBytesMax: bytesMax } = limits;
  const control = new FlowControl({ clock, seats, part, bytesMax });
  const levels = () => [...control.levels.values()];
  const use = new ReadWriteUse(
    clock.now(),
    () => levels().reduce((sum, { room }) => sum + room, 0),
    () => levels().reduce((sum, { bounds }) => sum + bounds.nominal, 0),
  );
  registerFlowMetrics(registry, control, use, clock);
  const informer = new FlowConfigInformer(control, stores, clock, log);
  await informer.ready();
  control.start();
  return {
    control,
    use,
    stop: () => {
      informer.stop();
      control.stop();
    },
  };
}
