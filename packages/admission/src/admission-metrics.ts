/**
 * Admission metrics under kube-apiserver's names: the latency of each phase and of each plugin. A route's
 * time series are resolved once, so that measuring a cheap plugin costs less than running it.
 */
import type { Meter, MeteredFamily } from "@quorate/metrics";
import type { AdmissionPlugin, AdmissionRequest, Operation } from "./admission.ts";

/** kube-apiserver's words for the phases. */
export type StepType = "admit" | "validate";

type Distribution = { observe(value: number): void };

/** Latency histograms in seconds, for admitted and for rejected requests. */
interface Timed {
  readonly passed: Distribution;
  readonly rejected: Distribution;
}

const BOUNDS = [0.005, 0.025, 0.1, 0.5, 1, 2.5];

/** One per chain. */
export class AdmissionMetrics {
  readonly #steps: MeteredFamily<Distribution>;
  readonly #controllers: MeteredFamily<Distribution>;

  constructor(meter: Meter) {
    const which = "broken out for each operation and API resource and type (validate or admit)";
    this.#steps = meter.histogram(
      "apiserver_admission_step_admission_duration_seconds",
      `Admission sub-step latency histogram in seconds, ${which}`,
      BOUNDS,
    );
    this.#controllers = meter.histogram(
      "apiserver_admission_controller_admission_duration_seconds",
      `Admission controller latency histogram in seconds, identified by name and ${which}`,
      BOUNDS,
    );
  }

  /** What runs and times the plugins of a route's phase; undefined where there are none. */
  step(type: StepType, operation: Operation, plugins: readonly AdmissionPlugin[]): StepWatch | undefined {
    if (plugins.length === 0) return undefined;
    const labels = { type, operation };
    const timed = plugins.map((plugin) => timedBy(this.#controllers, { name: plugin.name, ...labels }));
    return new StepWatch(plugins, timed, timedBy(this.#steps, labels));
  }
}

function timedBy(family: MeteredFamily<Distribution>, labels: Readonly<Record<string, string>>): Timed {
  return {
    passed: family.child({ ...labels, rejected: "false" }),
    rejected: family.child({ ...labels, rejected: "true" }),
  };
}

/** A phase that is waiting for an asynchronous plugin. */
interface Begun {
  readonly request: AdmissionRequest;
  readonly begunAt: number;
  readonly lastAt: number;
}

/** Runs the plugins of one phase and records their latency. */
export class StepWatch {
  readonly #plugins: readonly AdmissionPlugin[];
  readonly #timed: readonly Timed[];
  readonly #whole: Timed;

  constructor(plugins: readonly AdmissionPlugin[], timed: readonly Timed[], whole: Timed) {
    this.#plugins = plugins;
    this.#timed = timed;
    this.#whole = whole;
  }

  /** Runs them in order, synchronously while they are synchronous; stops at the first rejection. */
  run(
    call: (plugin: AdmissionPlugin) => void | Promise<void>,
    request: AdmissionRequest,
  ): void | Promise<void> {
    const begunAt = performance.now();
    let lastAt = begunAt;
    for (let i = 0; i < this.#plugins.length; i++) {
      let pending: void | Promise<void>;
      try {
        pending = call(this.#plugins[i]!);
      } catch (error) {
        this.#reject(i, begunAt, lastAt);
        throw error;
      }
      if (pending instanceof Promise) return this.#finish(pending, i, call, { request, begunAt, lastAt });
      const now = performance.now();
      this.#timed[i]!.passed.observe((now - lastAt) / 1000);
      lastAt = now;
    }
    this.#whole.passed.observe((lastAt - begunAt) / 1000);
    return undefined;
  }

  async #finish(
    first: Promise<void>,
    start: number,
    call: (plugin: AdmissionPlugin) => void | Promise<void>,
    { request, begunAt, lastAt: startedAt }: Begun,
  ): Promise<void> {
    let lastAt = startedAt;
    for (let i = start; i < this.#plugins.length; i++) {
      try {
        await (i === start ? first : call(this.#plugins[i]!));
      } catch (error) {
        this.#reject(i, begunAt, lastAt);
        throw error;
      }
      const now = performance.now();
      this.#timed[i]!.passed.observe((now - lastAt) / 1000);
      request.waitedFor?.("plugin", this.#plugins[i]!.name, now - lastAt);
      lastAt = now;
    }
    this.#whole.passed.observe((lastAt - begunAt) / 1000);
  }

  #reject(index: number, begunAt: number, lastAt: number): void {
    const now = performance.now();
    this.#timed[index]!.rejected.observe((now - lastAt) / 1000);
    this.#whole.rejected.observe((now - begunAt) / 1000);
  }
}
