/**
 * The run-time state of an APF priority level: queues, clients, metrics and current seats. It survives
 * configuration changes, and after its object is deleted it lasts until it is idle (quiescing).
 */
import type { ByteBudget } from "./byte-budget.ts";
import type { PriorityLevel } from "./configuration.ts";
import { FairQueues } from "./fair-queues.ts";
import { RetryAfter } from "./retry-after.ts";
import { SeatDemand } from "./seat-demand.ts";
import { TimedRatio } from "./timed-ratio.ts";
import { ClientUsage } from "./usage.ts";

const SEAT_BOUNDS = [0, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 0.99, 1];
const REQUEST_BOUNDS = [0, 0.001, 0.003, 0.01, 0.03, 0.1, 0.25, 0.5, 0.75, 1];
const DEMAND_BOUNDS = [0.2, 0.4, 0.6, 0.8, 1, 1.2, 1.4, 1.7, 2, 2.8, 4, 6];
/** The fraction of a level's nominal seats that one request may use. */
const WIDEST_PART = 0.15;
/** Bound: clients that are tracked by name; the others share an entry. */
const CLIENTS_MAX = 4_096;
const OTHERS = "(others)";

/** One of several processes that share a server's seats. */
export interface SeatPart {
  /** From 0 on. */
  readonly index: number;
  readonly count: number;
}

/** The seat limits of a level. */
export interface SeatBounds {
  /** Its seats according to its shares. */
  nominal: number;
  /** The seats that it never lends. */
  lower: number;
  /** Its seats with the maximum of borrowing. */
  upper: number;
}

/** One level. */
export class Level {
  configuration: PriorityLevel;
  readonly queues: FairQueues;
  readonly demand = new SeatDemand();
  readonly retryAfter = new RetryAfter();
  readonly seatUse = new TimedRatio(SEAT_BOUNDS);
  readonly requestsRunning = new TimedRatio(REQUEST_BOUNDS);
  readonly requestsWaiting = new TimedRatio(REQUEST_BOUNDS);
  readonly demandRatio = new TimedRatio(DEMAND_BOUNDS);
  readonly bounds: SeatBounds = { nominal: 0, lower: 0, upper: 0 };
  readonly clients = new Map<string, ClientUsage>();
  /** Quiescing: its object was deleted, and it is removed after its last request. */
  isLeaving = false;
  /** From the last borrowing adjustment. */
  target = 0;
  /** The denominator of the utilization ratios. */
  #whole = 1;
  #room = 1;
  #widest = 1;

  constructor(configuration: PriorityLevel, budget: ByteBudget, nowMs: number) {
    this.configuration = configuration;
    this.queues = new FairQueues(configuration.isExempt, budget, (ms) => this.#lasted(ms), nowMs);
  }

  get name(): string {
    return this.configuration.name;
  }

  /** Seats that it could use. */
  get demanded(): number {
    return this.queues.seatsInUse + this.queues.seatsWaiting;
  }

  /** Requests that may wait. */
  get room(): number {
    return this.#room;
  }

  /** The most seats that one request is charged here; Infinity if the level sets no limit. */
  get widest(): number {
    return this.#widest;
  }

  /** Computes this process's part of the level's share of `total` seats. True if it changed. */
  size(total: number, shareSum: number, part: SeatPart): boolean {
    const { shares, lendablePercent, borrowingPercentMax, queuing } = this.configuration;
    const nominal = shareSum > 0 ? Math.ceil((total * shares) / shareSum) : 0;
    const lent = Math.round((nominal * lendablePercent) / 100);
    const borrowed =
      borrowingPercentMax === undefined ? total : Math.round((nominal * borrowingPercentMax) / 100);
    const { bounds } = this;
    const before = `${bounds.nominal} ${bounds.lower} ${bounds.upper}`;
    bounds.nominal = partOf(nominal, part);
    bounds.lower = partOf(nominal - lent, part);
    bounds.upper = partOf(nominal + borrowed, part);
    this.queues.queuing = queuing;
    // A process whose part of a small level is no seat runs one request at a time: its clients have no other.
    this.queues.limits.upper = Math.max(bounds.upper, Math.min(1, nominal + borrowed));
    this.#room = queuing ? queuing.queues * queuing.queueLengthMax : 1;
    this.#widest = queuing
      ? Math.max(
          1,
          Math.min(Math.ceil(bounds.nominal * WIDEST_PART), Math.floor(bounds.nominal / queuing.handSize)),
        )
      : Number.POSITIVE_INFINITY;
    return before !== `${bounds.nominal} ${bounds.lower} ${bounds.upper}`;
  }

  /** Sets its current limit. `total` is the server's. */
  limit(seats: number, total: number, nowMs: number): void {
    this.queues.passTo(nowMs);
    this.queues.limits.limit = seats;
    this.#whole = seats > 0 ? seats : Math.max(1, Math.round(total / 10));
    this.queues.dispatch(nowMs);
  }

  /** A user's usage of this level. */
  clientOf(name: string): ClientUsage {
    const known = this.clients.get(name);
    if (known) return known;
    if (this.clients.size >= CLIENTS_MAX) this.#forgetClients();
    if (this.clients.size >= CLIENTS_MAX && name !== OTHERS) return this.clientOf(OTHERS);
    const client = new ClientUsage(name);
    this.clients.set(name, client);
    return client;
  }

  /** The client with the most seats, waiting ones included; undefined if there is none. */
  heaviestClient(): ClientUsage | undefined {
    let heaviest: ClientUsage | undefined;
    let most = 0;
    for (const client of this.clients.values()) {
      const seats = client.seatsWaiting + client.seatsInUse;
      if (seats <= most) continue;
      heaviest = client;
      most = seats;
    }
    return heaviest;
  }

  /** Another period begins. */
  turn(nowMs: number): void {
    this.queues.passTo(nowMs);
    this.demand.turn(this.queues.peak);
    this.queues.peak = this.demanded;
    for (const [name, client] of this.clients) {
      client.turn();
      if (client.isForgettable) this.clients.delete(name);
    }
  }

  #forgetClients(): void {
    for (const [name, client] of this.clients) {
      if (client.waiting + client.seatsInUse === 0) this.clients.delete(name);
    }
  }

  #lasted(ms: number): void {
    const { seatsInUse, running, waiting } = this.queues;
    const demanded = this.demanded;
    this.demand.lasted(ms, demanded);
    this.seatUse.lasted(ms, seatsInUse, this.#whole);
    this.requestsRunning.lasted(ms, running.length, this.#whole);
    this.requestsWaiting.lasted(ms, waiting, this.#room);
    this.demandRatio.lasted(ms, demanded, this.#whole);
  }
}

/** The parts of all processes sum up to the whole. */
function partOf(seats: number, { index, count }: SeatPart): number {
  return Math.floor((seats + count - 1 - index) / count);
}
