/**
 * API Priority and Fairness (APF): classifies each request by FlowSchema, has its priority level execute,
 * queue or reject it, and lets levels borrow seats from each other. The rules and constants are
 * kube-apiserver's (KEP-1040).
 *
 *   const flow = control.classify(user, wanted);
 *   const request = control.enter(flow, { ... });      running, waiting or rejected
 *   await control.decision(request);                    where it waits
 *   control.leave(flow, request);                       after the response
 */
import type { Clock, Timer } from "@quorate/base";
import { ByteBudget, SMALL_BYTES } from "./byte-budget.ts";
import {
  CATCH_ALL,
  CATCH_ALL_LEVEL,
  CATCH_ALL_SCHEMA,
  EXEMPT,
  EXEMPT_LEVEL,
  EXEMPT_SCHEMA,
  type FlowConfiguration,
  type FlowRule,
  type FlowSchema,
} from "./configuration.ts";
import { SeatRequest, type WorkEstimate } from "./fair-queue.ts";
import { Level, type SeatPart } from "./level.ts";
import {
  byPrecedence,
  type FlowAttributes,
  type FlowUser,
  matchesAnyRule,
  rulesFor,
} from "./schema-matcher.ts";
import { type SeatClaim, shareSeats } from "./share-seats.ts";
import { dealHand, hashFlow } from "./shuffle-shard.ts";
import { SchemaUsage } from "./usage.ts";

/** The interval at which seat borrowing is adjusted. */
const PERIOD_MS = 10_000;
/** How late after its deadline a waiting request may be timed out. */
const SWEEP_MS = 100;
/** Bound: cached shuffle sharding hands per FlowSchema. */
const HANDS_MAX = 10_000;
/** Bound: users whose matching rules are cached. */
const USERS_MAX = 10_000;
/** Bound: counters of deleted FlowSchemas. */
const USAGES_MAX = 2_000;

/** A FlowSchema with its priority level. */
export interface FlowClass {
  readonly schema: FlowSchema;
  readonly level: Level;
  readonly usage: SchemaUsage;
  /** The hands of its flows, by distinguisher. */
  readonly hands: Map<string, readonly number[]>;
}

/** A class whose subjects match a user, with the rules that apply to that user. */
interface Candidate {
  readonly flow: FlowClass;
  readonly rules: readonly FlowRule[];
}

/** The attributes of a request on arrival. */
export interface Arrival {
  readonly user: FlowUser;
  readonly namespace: string;
  readonly work: WorkEstimate;
  /** How long it may wait. */
  readonly waitMsMax: number;
  /** Shown in dumps and on the live page. */
  readonly subject: unknown;
}

/** The options and dependencies of FlowControl. */
export interface FlowControlOptions {
  readonly clock: Clock;
  /** The seats of all levels together, in all processes of the server. */
  readonly seats: number;
  /** Absent: this process has all of them. */
  readonly part?: SeatPart;
  /** Memory that requests may hold in this process; absent: any. */
  readonly bytesMax?: number;
}

/** Usable from construction on, with the two mandatory levels; `start` enables borrowing. */
export class FlowControl {
  readonly budget: ByteBudget;
  readonly seats: number;
  readonly #clock: Clock;
  readonly #part: SeatPart;
  readonly #levels = new Map<string, Level>();
  readonly #usages = new Map<string, SchemaUsage>();
  #configuration: FlowConfiguration = { schemas: [], levels: [] };
  #classes: readonly FlowClass[] = [];
  /** Cached by user object, which connections and tokens reuse, and by the user's names. */
  #candidates = new WeakMap<FlowUser, readonly Candidate[]>();
  #candidatesByName = new Map<string, { readonly candidates: readonly Candidate[]; last: FlowUser }>();
  #fraction = 0;
  #periods: Timer | undefined;
  #sweep: Timer | undefined;

  constructor({ clock, seats, part = { index: 0, count: 1 }, bytesMax }: FlowControlOptions) {
    this.#clock = clock;
    this.seats = seats;
    this.#part = part;
    this.budget = new ByteBudget(bytesMax ?? Number.POSITIVE_INFINITY);
    this.configure(this.#configuration);
  }

  get levels(): ReadonlyMap<string, Level> {
    return this.#levels;
  }

  get usages(): IterableIterator<SchemaUsage> {
    return this.#usages.values();
  }

  /** In the order in which they are tried. */
  get classes(): readonly FlowClass[] {
    return this.#classes;
  }

  /** The fraction of their target seats that levels get. */
  get fairFraction(): number {
    return this.#fraction;
  }

  /** Applies a new configuration; executing and waiting requests are not disturbed. */
  configure(configuration: FlowConfiguration): void {
    this.#configuration = configuration;
    const now = this.#clock.now();
    const wanted = new Map(configuration.levels.map((level) => [level.name, level]));
    for (const level of [EXEMPT_LEVEL, CATCH_ALL_LEVEL]) {
      if (!wanted.has(level.name)) wanted.set(level.name, level);
    }
    for (const [name, level] of this.#levels) {
      level.isLeaving = !wanted.has(name);
      if (level.isLeaving && level.queues.isIdle) this.#levels.delete(name);
    }
    for (const [name, configured] of wanted) {
      const level = this.#levels.get(name);
      if (level) level.configuration = configured;
      else this.#levels.set(name, new Level(configured, this.budget, now));
    }
    const shareSum = [...this.#levels.values()].reduce((sum, level) => sum + level.configuration.shares, 0);
    for (const level of this.#levels.values()) level.size(this.seats, shareSum, this.#part);
    this.#classes = this.#classesOf(configuration.schemas, wanted);
    this.#candidates = new WeakMap();
    this.#candidatesByName.clear();
    this.#shareOut();
  }

  /** Starts the periodic adjustment of borrowing. */
  start(): void {
    this.#periods ??= this.#clock.setTimer(PERIOD_MS, () => {
      this.#periods = undefined;
      this.#shareOut();
      this.start();
    });
  }

  stop(): void {
    this.#periods?.cancel();
    this.#periods = undefined;
    this.#sweep?.cancel();
    this.#sweep = undefined;
  }

  /** The first FlowSchema that matches the request; there always is one. */
  classify(user: FlowUser, wanted: FlowAttributes): FlowClass {
    const candidates = this.#candidates.get(user) ?? this.#candidatesOf(user);
    for (const { flow, rules } of candidates) if (matchesAnyRule(rules, wanted)) return flow;
    return this.#classes.find(({ schema }) => schema.name === CATCH_ALL)!;
  }

  /** By name, for user objects that are created per request. One that returns belongs to a connection. */
  #candidatesOf(user: FlowUser): readonly Candidate[] {
    const names = this.#candidatesByName;
    const key = `${user.name}\0${user.groups.join("\0")}`;
    const known = names.get(key);
    if (known) {
      if (known.last === user) this.#candidates.set(user, known.candidates);
      known.last = user;
      return known.candidates;
    }
    const candidates = this.#classes
      .map((flow) => ({ flow, rules: rulesFor(flow.schema, user) }))
      .filter(({ rules }) => rules.length > 0);
    if (names.size >= USERS_MAX) names.clear();
    names.set(key, { candidates, last: user });
    return candidates;
  }

  /** Submits a request to its priority level; its state holds the decision. */
  enter(flow: FlowClass, { user, namespace, work, waitMsMax, subject }: Arrival): SeatRequest {
    const { schema, level, usage } = flow;
    const now = this.#clock.now();
    const distinguisher =
      schema.distinguisher === "ByUser" ? user.name : schema.distinguisher === "" ? "" : namespace;
    const client = level.clientOf(user.name);
    const counted = this.budget.countedBytes(work.bytes);
    const request = new SeatRequest({ usage, client, distinguisher, subject }, work, counted, now);
    request.waitUntil = now + waitMsMax;
    usage.seats.observe(request.seats);
    level.queues.admit(request, this.#handOf(flow, distinguisher), now);
    if (level.configuration.isExempt) return request;
    if (request.state === "running") usage.waitedToRun.observe(0);
    else if (request.state === "refused") this.#refused(flow, request, now);
    else this.#wait(flow, request);
    return request;
  }

  /** Resolves once a waiting request is dispatched or rejected. */
  decision(request: SeatRequest): Promise<void> {
    return request.state === "waiting"
      ? new Promise((resolve) => {
          request.onDecided = resolve;
        })
      : Promise.resolve();
  }

  /** The client of a waiting request has disconnected. */
  withdraw({ level }: FlowClass, request: SeatRequest): void {
    if (request.state !== "waiting") return;
    level.queues.withdraw(request, "cancelled", this.#clock.now());
    this.#removeIfQuiesced(level);
  }

  /** Releases the seats of a finished request or an initialized watch. Idempotent. */
  leave({ level, usage }: FlowClass, request: SeatRequest, isWatch = false): void {
    if (request.state !== "running") {
      if (request.keepsBytes) this.#forgetMemory(level, request);
      return;
    }
    const now = this.#clock.now();
    request.endedAt = now;
    const ranMs = now - request.startedAt;
    (isWatch ? usage.watchesBegan : usage.ran).observe(ranMs / 1000);
    request.client.ran(ranMs, request.initialSeats);
    request.client.work += request.initialSeats * ranMs + request.finalSeats * request.extraMs;
    const isLarge = request.bytes > SMALL_BYTES;
    if (level.queues.finish(request, now)) {
      this.#clock.setTimer(request.extraMs, () => {
        level.queues.release(request, this.#clock.now());
      });
    }
    if (isLarge) this.#dispatchAll(now);
    this.#removeIfQuiesced(level);
  }

  /** The shares of a deleted level go to the others once its last request has left. */
  #removeIfQuiesced({ isLeaving, queues }: Level): void {
    if (isLeaving && queues.isIdle) this.configure(this.#configuration);
  }

  /**
   * Releases the seats of an executing request that only waits for its client; its memory stays charged until
   * `leave`. False if it keeps its seats: it is not executing, or (Bound) the level's own seat count has been
   * released early already.
   */
  yieldSeats(flow: FlowClass, request: SeatRequest): boolean {
    const { queues } = flow.level;
    if (request.state !== "running" || queues.seatsYielded + request.seats > queues.limits.limit)
      return false;
    queues.seatsYielded += request.seats;
    request.keepsBytes = true;
    this.leave(flow, request);
    return true;
  }

  #forgetMemory({ queues }: Level, request: SeatRequest): void {
    request.keepsBytes = false;
    queues.seatsYielded -= request.seats;
    queues.giveBytes(request);
    this.#dispatchAll(this.#clock.now());
  }

  /** Sets the actual memory of an executing request. */
  resize({ level }: FlowClass, request: SeatRequest, bytes: number): void {
    if (request.state !== "running" || bytes === request.bytes) return;
    const isLess = bytes < request.bytes;
    level.queues.resize(request, this.budget.countedBytes(bytes));
    if (isLess) this.#dispatchAll(this.#clock.now());
  }

  /** Memory was freed: waiting requests may now be dispatched. */
  #dispatchAll(now: number): void {
    for (const { queues } of this.#levels.values()) if (queues.waiting > 0) queues.dispatch(now);
  }

  #wait(flow: FlowClass, request: SeatRequest): void {
    const { usage } = flow;
    request.decided = () => {
      const now = this.#clock.now();
      if (request.state === "refused") this.#refused(flow, request, now);
      else usage.waitedToRun.observe(request.waitedMs(now) / 1000);
      request.onDecided?.();
    };
    this.#sweep ??= this.#clock.setTimer(SWEEP_MS, this.#onSweep);
  }

  #refused({ level, usage }: FlowClass, request: SeatRequest, now: number): void {
    usage.waitedInVain.observe(request.waitedMs(now) / 1000);
    if (request.reason !== "cancelled") level.retryAfter.refused(now);
  }

  readonly #onSweep = (): void => {
    this.#sweep = undefined;
    const now = this.#clock.now();
    let isAnyWaiting = false;
    for (const level of this.#levels.values()) {
      const { queues } = level;
      if (queues.waiting === 0) continue;
      const late = [...queues.lines].flatMap(({ waiting }) =>
        [...waiting].filter(({ waitUntil }) => now >= waitUntil),
      );
      // Removing one request may dispatch another that is overdue itself.
      for (const request of late) {
        if (request.state === "waiting") queues.withdraw(request, "time-out", now);
      }
      isAnyWaiting ||= queues.waiting > 0;
      this.#removeIfQuiesced(level);
    }
    if (isAnyWaiting) this.#sweep ??= this.#clock.setTimer(SWEEP_MS, this.#onSweep);
  };

  #handOf({ schema, level, hands }: FlowClass, distinguisher: string): readonly number[] | undefined {
    const { queuing } = level.configuration;
    if (!queuing) return undefined;
    let hand = hands.get(distinguisher);
    if (!hand) {
      if (hands.size >= HANDS_MAX) hands.clear();
      hand = dealHand(hashFlow(schema.name, distinguisher), queuing.queues, queuing.handSize);
      hands.set(distinguisher, hand);
    }
    return hand;
  }

  /** The FlowSchemas whose priority level exists, in order of precedence. */
  #classesOf(schemas: readonly FlowSchema[], levels: ReadonlyMap<string, unknown>): readonly FlowClass[] {
    const valid = schemas.filter(({ level }) => levels.has(level)).sort(byPrecedence);
    if (!valid.some(({ name }) => name === EXEMPT)) valid.unshift(EXEMPT_SCHEMA);
    if (!valid.some(({ name }) => name === CATCH_ALL)) valid.push(CATCH_ALL_SCHEMA);
    if (this.#usages.size > USAGES_MAX) this.#forgetUsages(valid);
    return valid.map((schema) => {
      const level = this.#levels.get(schema.level)!;
      return { schema, level, usage: this.#usageOf(schema.name, level.name), hands: new Map() };
    });
  }

  #usageOf(schema: string, level: string): SchemaUsage {
    const key = `${level}\0${schema}`;
    let usage = this.#usages.get(key);
    if (!usage) {
      usage = new SchemaUsage(schema, level);
      this.#usages.set(key, usage);
    }
    return usage;
  }

  #forgetUsages(schemas: readonly FlowSchema[]): void {
    const names = new Set(schemas.map(({ name }) => name));
    for (const [key, usage] of this.#usages) {
      if (usage.waiting + usage.seatsInUse === 0 && !names.has(usage.schema)) this.#usages.delete(key);
    }
  }

  /** Borrowing: distributes the seats among the levels by demand, within their bounds. */
  #shareOut(): void {
    const now = this.#clock.now();
    const levels = [...this.#levels.values()];
    for (const level of levels) level.turn(now);
    const total = levels.reduce((sum, { bounds }) => sum + bounds.nominal, 0);
    const exempt = levels.filter(({ configuration }) => configuration.isExempt);
    const limited = levels.filter(({ configuration }) => !configuration.isExempt);
    const taken = exempt.map(({ bounds, demand }) => Math.max(bounds.lower, Math.round(demand.peak)));
    const left = total - taken.reduce((sum, seats) => sum + seats, 0);
    const claims = limited.map(claimOf);
    const seats = this.#seatsOf(limited, claims, total, left);
    exempt.forEach((level, i) => {
      level.target = taken[i]!;
      level.limit(taken[i]!, this.seats, now);
    });
    limited.forEach((level, i) => {
      level.target = claims[i]!.target;
      level.limit(Math.round(seats[i]!), this.seats, now);
    });
  }

  #seatsOf(
    levels: readonly Level[],
    claims: readonly SeatClaim[],
    total: number,
    left: number,
  ): readonly number[] {
    const kept = levels.reduce((sum, { bounds }) => sum + bounds.lower, 0);
    const needed = claims.reduce((sum, { lower }) => sum + lower, 0);
    this.#fraction = 0;
    if (left <= kept) return levels.map(({ bounds }) => bounds.lower);
    if (left <= needed) {
      const part = (left - kept) / (needed - kept);
      return levels.map(({ bounds }, i) => bounds.lower + (claims[i]!.lower - bounds.lower) * part);
    }
    // Compat: seats in use by exempt requests do not reduce what the others share, as in kube-apiserver.
    const { fraction, seats } = shareSeats(total, claims);
    this.#fraction = fraction;
    return seats;
  }
}

/** A level's target; its recent demand is guaranteed up to its nominal seats. */
function claimOf({ bounds, demand }: Level): SeatClaim {
  const lower = Math.max(bounds.lower, Math.min(bounds.nominal, Math.round(demand.peak)));
  return { lower, upper: bounds.upper, target: Math.max(lower, demand.smoothed) };
}
