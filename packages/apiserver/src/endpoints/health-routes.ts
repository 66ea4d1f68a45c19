/**
 * `/healthz`, `/livez`, `/readyz`: named checks in order, in kube-apiserver's text form.
 *
 *   [+]ping ok [-]store failed: reason withheld livez check failed
 */
import { type Clock, type Log, messageOf } from "@quorate/base";
import type { HealthCheck, HealthProbe } from "../api-server-options.ts";
import type { HealthMetrics } from "../metrics/health-metrics.ts";
import { sendPageNotFound, PLAIN_TEXT as TEXT } from "../response/page-not-found.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";

const PROBES: readonly HealthProbe[] = ["healthz", "livez", "readyz"];
/** Bound: a check that takes longer has failed. */
const CHECK_TIMEOUT_MS = 5_000;

/** Serves the probes with the checks it was given, `ping` first. */
export class HealthRoutes {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #metrics: HealthMetrics;
  readonly #checks: HealthCheck[];

  constructor(clock: Clock, log: Log, metrics: HealthMetrics, checks: readonly HealthCheck[]) {
    this.#clock = clock;
    this.#log = log;
    this.#metrics = metrics;
    const ping: HealthCheck = { name: "ping", kinds: PROBES, check: () => {} };
    this.#checks = [ping, ...checks];
  }

  add(router: Routes): void {
    for (const probe of PROBES) {
      router.all(`/${probe}`, (ctx) => this.#serveAll(ctx, probe));
      // Names of checks may have slashes in them.
      router.get(`/${probe}/*name`, (ctx) => this.#serveOne(ctx, probe, ctx.params["name"]!));
    }
  }

  /** `/livez/ping`, ...: for the list of paths. */
  paths(): string[] {
    return PROBES.flatMap((probe) => this.#checksOf(probe).map(({ name }) => `/${probe}/${name}`));
  }

  #checksOf(probe: HealthProbe): HealthCheck[] {
    return this.#checks.filter(({ kinds }) => kinds.includes(probe));
  }

  async #serveAll(ctx: RouteContext, probe: HealthProbe): Promise<void> {
    const { query } = ctx.state.exchange;
    const excluded = new Set(query.all("exclude"));
    const checks = this.#checksOf(probe);
    const failures: string[] = [];
    const texts = await Promise.all(
      checks.map(async (check) => {
        if (excluded.delete(check.name)) return `[+]${check.name} excluded: ok`;
        const failure = await this.#failureOf(check);
        this.#metrics.observe(check.name, probe, failure === undefined);
        if (failure === undefined) return `[+]${check.name} ok`;
        failures.push(`${check.name}: ${failure}`);
        return `[-]${check.name} failed: reason withheld`;
      }),
    );
    if (excluded.size > 0) {
      const names = [...excluded].map((name) => JSON.stringify(name)).join(", ");
      texts.push(`warn: some health checks cannot be excluded: no matches for ${names}`);
    }
    if (failures.length > 0) {
      this.#report(probe, failures);
      send(ctx, 500, `${texts.join("\n")}\n${probe} check failed\n`);
      return;
    }
    const isVerbose = query.has("verbose");
    send(ctx, 200, isVerbose ? `${texts.join("\n")}\n${probe} check passed\n` : "ok");
  }

  async #serveOne(ctx: RouteContext, probe: HealthProbe, name: string): Promise<void> {
    const check = this.#checksOf(probe).find((candidate) => candidate.name === name);
    if (check === undefined) return sendPageNotFound(ctx.state.exchange);
    const failure = await this.#failureOf(check);
    if (failure === undefined) {
      send(ctx, 200, "ok");
      return;
    }
    this.#report(probe, [`${name}: ${failure}`]);
    send(ctx, 500, "internal server error: reason withheld\n");
  }

  /** Logs one line per probe, however many checks fail: they often share a cause. */
  #report(probe: HealthProbe, failures: readonly string[]): void {
    this.#log("warn", "health check failed", { probe, failures });
  }

  /** Why a check fails; undefined where it does not. */
  async #failureOf(check: HealthCheck): Promise<string | undefined> {
    try {
      const pending = check.check();
      if (pending !== undefined) await this.#inTime(pending);
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  }

  #inTime(pending: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const late = () => reject(new Error(`no response within ${CHECK_TIMEOUT_MS} ms`));
      const timer = this.#clock.setTimer(CHECK_TIMEOUT_MS, late);
      pending.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}

function send(ctx: RouteContext, status: number, text: string): void {
  ctx.status = status;
  ctx.set({ "content-type": TEXT, "x-content-type-options": "nosniff" });
  ctx.body = text;
}
