/** Runs scenarios against one member: fits them to the limits, stores what they need, and cleans up. */
import { pause } from "../../pause.ts";
import type { GrowthCase, GrowthSuite, Sample } from "../growth-case.ts";
import { ProbedServer } from "./probed-server.ts";
import { bodyOf, type Call, type Plan, patch, type Scenario } from "./scenario.ts";

/** A little below the limits of a body, of a stored object, and of the request line with the headers. */
const BODY_BYTES_MAX = 3_100_000;
const STORED_BYTES_MAX = 1_450_000;
const HEAD_BYTES_MAX = 1_000_000;
/** A little below the limit on the objects in the lists of a body. */
const LISTED_OBJECTS_MAX = 99_000;
const TOO_LARGE = 413;
/** The size from which the largest one that fits is estimated. */
const TRIAL_ITEMS = 1000;
/** A resource is served a moment after its CRD is created. */
const NOT_FOUND_TRIES = 100;
const NOT_FOUND_PAUSE_MS = 50;

/** The fullest limit: 1 where a plan just fits. */
function fullnessOf({ setUp = [], call }: Plan): number {
  const headBytes = call.path.length + JSON.stringify(call.headers ?? {}).length;
  const stored = setUp.reduce((most, one) => Math.max(most, bodyOf(one).length), 0);
  return Math.max(
    bodyOf(call).length / BODY_BYTES_MAX,
    stored / STORED_BYTES_MAX,
    headBytes / HEAD_BYTES_MAX,
  );
}

/** What a suite consists of. */
export interface ApiSuiteOptions {
  readonly items: number;
  readonly scenarios: () => Iterable<Scenario>;
  /** A smoke run takes one in so many scenarios; 0: none. */
  readonly smokeStep: number;
}

/** Starts its server with its first case. */
export class ApiSuite implements GrowthSuite {
  readonly items: number;
  readonly smokeItems = 20;
  readonly #options: ApiSuiteOptions;
  #server: Promise<ProbedServer> | undefined;
  #group = "";
  #groups = 0;
  /** Of the current group: by size, the status of the first refusal in its set-up; 0: none. */
  readonly #setUps = new Map<number, number>();
  #created: string[] = [];

  constructor(options: ApiSuiteOptions) {
    this.#options = options;
    this.items = options.items;
  }

  *cases(isSmoke: boolean): Iterable<GrowthCase> {
    const { scenarios, smokeStep } = this.#options;
    let index = 0;
    for (const scenario of scenarios()) {
      if (isSmoke && (smokeStep === 0 || index++ % smokeStep !== 0)) continue;
      yield { name: scenario.name, measure: (items) => this.#measure(scenario, items) };
    }
  }

  async close(): Promise<void> {
    const server = await this.#server?.catch(() => undefined);
    await server?.stop();
  }

  async #measure(scenario: Scenario, wanted: number): Promise<Sample> {
    this.#server ??= ProbedServer.start();
    const server = await this.#server;
    await this.#enterGroup(server, scenario.group ?? scenario.name);
    const { items, plan } = this.#fit(scenario, Math.min(wanted, scenario.itemsMax ?? wanted));
    if (plan.setUp && !this.#setUps.has(items))
      this.#setUps.set(items, await this.#setUp(server, plan.setUp));
    const refusal = plan.setUp ? this.#setUps.get(items) : 0;
    // Defaults make an object larger than its body.
    if (refusal === TOO_LARGE && items > 1) return this.#measure(scenario, Math.floor(items / 2));
    const sample = await server.measure(plan.call, plan.meanwhile);
    if (sample.outcome === String(TOO_LARGE) && items > LISTED_OBJECTS_MAX)
      return this.#measure(scenario, LISTED_OBJECTS_MAX);
    const note = refusal ? ", set-up refused" : "";
    return { ...sample, items, outcome: sample.outcome + note };
  }

  /** The plan of the largest size up to `wanted` that the limits take. */
  #fit(scenario: Scenario, wanted: number): { items: number; plan: Plan } {
    const planOf = (items: number) => scenario.plan(items, `g${this.#groups}n${items}`);
    const estimate =
      wanted > 10 * TRIAL_ITEMS ? Math.floor(TRIAL_ITEMS / fullnessOf(planOf(TRIAL_ITEMS))) : wanted;
    for (let items = Math.min(wanted, estimate); ; ) {
      const plan = planOf(items);
      const call = { ...plan.call, body: bodyOf(plan.call) };
      const fullness = fullnessOf({ ...plan, call });
      if (fullness <= 1 || items === 1) return { items, plan: { ...plan, call } };
      items = Math.max(1, Math.floor(items / fullness));
    }
  }

  async #setUp(server: ProbedServer, calls: readonly Call[]): Promise<number> {
    let refusal = 0;
    for (const call of calls) {
      if (call.isFallback && refusal === 0) continue;
      let response = await server.send(call);
      for (let tries = 1; response.status === 404 && refusal === 0 && tries < NOT_FOUND_TRIES; tries++) {
        await pause(NOT_FOUND_PAUSE_MS);
        response = await server.send(call);
      }
      if (response.status >= 500) throw new Error(`set-up: ${response.status} ${response.start}`);
      if (response.status >= 300) refusal ||= response.status;

      const name = (call.body as { metadata?: { name?: string } } | undefined)?.metadata?.name;
      if (response.status === 201 && call.method === "POST" && !call.path.includes("?")) {
        this.#created.push(`${call.path}/${name}`);
      }
    }
    return refusal;
  }

  async #enterGroup(server: ProbedServer, group: string): Promise<void> {
    if (group === this.#group) return;
    for (const path of this.#created.reverse()) {
      await server.send(patch("merge", path, { metadata: { finalizers: null } }));
      await server.send({ method: "DELETE", path: `${path}?gracePeriodSeconds=0` });
    }
    this.#created = [];
    this.#setUps.clear();
    this.#group = group;
    this.#groups++;
  }
}
