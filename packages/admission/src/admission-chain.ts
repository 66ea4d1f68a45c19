/**
 * Admission as an ordered list of plugins. Stays synchronous while the plugins do, and caches each route's
 * plugins until a plugin's rules change.
 */
import type { Meter } from "@quorate/metrics";
import type { Admission, AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "./admission.ts";
import { AdmissionMetrics, type StepWatch } from "./admission-metrics.ts";
import { ByTarget } from "./by-target.ts";
import { ReinvocationRounds } from "./reinvocation-rounds.ts";

/** One phase of a route. */
interface Steps {
  readonly plugins: readonly AdmissionPlugin[];
  /** Absent until there is a meter. */
  readonly watch: StepWatch | undefined;
}

interface Route {
  readonly mutating: Steps;
  readonly validating: Steps;
  readonly rechecking: readonly AdmissionPlugin[];
}

type Call = (plugin: AdmissionPlugin) => void | Promise<void>;

/** Runs the plugins it was given, in their order. */
export class AdmissionChain implements Admission {
  readonly #plugins: readonly AdmissionPlugin[];
  /** The plugins whose rules can change. */
  readonly #changing: readonly AdmissionPlugin[];
  readonly #routes = new ByTarget((target) => this.#makeRoute(target));
  #generation = 0;
  #metrics: AdmissionMetrics | undefined;

  constructor(plugins: readonly AdmissionPlugin[]) {
    this.#plugins = plugins;
    this.#changing = plugins.filter((plugin) => plugin.generation !== undefined);
  }

  mutate(request: AdmissionRequest): void | Promise<void> {
    const { mutating, rechecking } = this.#routeOf(request);
    if (mutating.plugins.length === 0) return undefined;
    const rounds = new ReinvocationRounds();
    const call: Call = (plugin) => plugin.mutate!(request, rounds);
    const pending = run(mutating, call, request);
    if (pending !== undefined)
      return recheckAfter(finishRounds(pending, mutating, call, { rounds, request }), rechecking, request);
    return rounds.next() ? recheckAfter(run(mutating, call, request), rechecking, request) : undefined;
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const { validating, rechecking } = this.#routeOf(request);
    const pending = run(validating, (plugin) => plugin.validate!(request), request);
    return recheckAfter(pending, rechecking, request);
  }

  mutates(target: AdmissionTarget): boolean {
    return this.#routeOf(target).mutating.plugins.length > 0;
  }

  isReadOnly(target: AdmissionTarget): boolean {
    return this.#routeOf(target).mutating.plugins.every((plugin) => plugin.isReadOnly);
  }

  validates(target: AdmissionTarget): boolean {
    return this.#routeOf(target).validating.plugins.length > 0;
  }

  measure(meter: Meter): void {
    this.#metrics = new AdmissionMetrics(meter);
    this.#routes.clear();
    for (const plugin of this.#plugins) plugin.measure?.(meter);
  }

  async ready(): Promise<void> {
    await Promise.all(this.#plugins.map((plugin) => plugin.ready?.()));
  }

  stop(): void {
    for (const plugin of this.#plugins) plugin.stop?.();
  }

  #routeOf(target: AdmissionTarget): Route {
    // Generations never decrease, so an unchanged sum means that all are unchanged.
    let generation = 0;
    for (const plugin of this.#changing) generation += plugin.generation!;
    if (generation !== this.#generation) {
      this.#generation = generation;
      this.#routes.clear();
    }
    return this.#routes.get(target);
  }

  #makeRoute(target: AdmissionTarget): Route {
    const concerned = this.#plugins.filter((plugin) => plugin.concerns(target));
    const mutating = concerned.filter((plugin) => plugin.mutate !== undefined);
    const validating = concerned.filter((plugin) => plugin.validate !== undefined);
    const { operation } = target;
    return {
      mutating: { plugins: mutating, watch: this.#metrics?.step("admit", operation, mutating) },
      validating: { plugins: validating, watch: this.#metrics?.step("validate", operation, validating) },
      rechecking: concerned.filter((plugin) => plugin.recheck !== undefined),
    };
  }
}

function recheckAfter(
  pending: void | Promise<void>,
  plugins: readonly AdmissionPlugin[],
  request: AdmissionRequest,
): void | Promise<void> {
  if (pending === undefined || plugins.length === 0) return pending;
  return finish(pending, plugins, 0, (plugin) => plugin.recheck!(request));
}

async function finishRounds(
  pending: Promise<void>,
  steps: Steps,
  call: Call,
  { rounds, request }: { readonly rounds: ReinvocationRounds; readonly request: AdmissionRequest },
): Promise<void> {
  await pending;
  if (rounds.next()) await run(steps, call, request);
}

function run({ plugins, watch }: Steps, call: Call, request: AdmissionRequest): void | Promise<void> {
  if (watch !== undefined) return watch.run(call, request);
  for (let i = 0; i < plugins.length; i++) {
    const pending = call(plugins[i]!);
    if (pending instanceof Promise) return finish(pending, plugins, i + 1, call);
  }
  return undefined;
}

async function finish(
  pending: Promise<void>,
  plugins: readonly AdmissionPlugin[],
  start: number,
  call: Call,
): Promise<void> {
  await pending;
  for (let i = start; i < plugins.length; i++) await call(plugins[i]!);
}
