/**
 * Current and cumulative usage of a priority level, per FlowSchema and per client. Plain counters, updated at
 * each step of a request and read by metrics and the live page.
 */
import { Distribution } from "@quorate/metrics";

/** Requests and seats at this moment. */
export class Occupancy {
  waiting = 0;
  seatsWaiting = 0;
  running = 0;
  /** Includes final seats, which are held briefly after the response. */
  seatsInUse = 0;
}

/** Why a request was rejected. */
export type RejectionReason = "queue-full" | "concurrency-limit" | "memory" | "time-out" | "cancelled";

const SECONDS = [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30];
const LENGTHS = [0, 10, 25, 50, 100, 250, 500, 1000];
const SEATS = [1, 2, 4, 8, 16, 32, 64, 100];
const WATCHES = [0, 1, 10, 100, 1000, 10_000];

/** A schema's requests at one level, from the start of the server on. */
export class SchemaUsage extends Occupancy {
  readonly schema: string;
  readonly level: string;
  dispatched = 0;
  /** How often the head of a queue found too few free seats. */
  unaccommodated = 0;
  readonly refused = new Map<RejectionReason, number>();
  readonly queueLengths = new Distribution(LENGTHS);
  readonly seats = new Distribution(SEATS);
  readonly watches = new Distribution(WATCHES);
  /** In seconds: of those that ran, and of those that did not. */
  readonly waitedToRun = new Distribution(SECONDS);
  readonly waitedInVain = new Distribution(SECONDS);
  /** In seconds: of watches only their start counts. */
  readonly ran = new Distribution(SECONDS);
  readonly watchesBegan = new Distribution(SECONDS);

  constructor(schema: string, level: string) {
    super();
    this.schema = schema;
    this.level = level;
  }

  refuse(reason: RejectionReason): void {
    this.refused.set(reason, (this.refused.get(reason) ?? 0) + 1);
  }
}

/** The estimated duration of a request from a client without history, in milliseconds. */
const GUESSED_MS = 3;
/** The weight of a new sample in the moving average. */
const NEWS = 1 / 8;
/** Bound: how long after a client's last dispatch its average keeps its requests behind others. */
const RECENT_MS = 5_000;

/** A user's requests at one level. */
export class ClientUsage extends Occupancy {
  readonly name: string;
  /** How long its requests run, those of one seat and wider ones apart. */
  #oneSeatMs = GUESSED_MS;
  #wideMs = GUESSED_MS;
  /** When the last of each was dispatched. */
  #oneSeatAt = 0;
  #wideAt = 0;
  /** Seats times milliseconds of this period, and of the one before. */
  work = 0;
  workBefore = 0;
  refused = 0;
  refusedBefore = 0;

  constructor(name: string) {
    super();
    this.name = name;
  }

  /** It has no usage worth reporting. */
  get isForgettable(): boolean {
    return this.waiting + this.seatsInUse + this.work + this.workBefore + this.refused === 0;
  }

  guessMs(seats: number): number {
    return seats > 1 ? this.#wideMs : this.#oneSeatMs;
  }

  /**
   * The guess that orders waiting requests. Only running corrects a long one, so it expires: a client whose
   * last request took a minute would otherwise time out for as long as its level is busy.
   */
  recentGuessMs(seats: number, nowMs: number): number {
    const dispatchedAt = seats > 1 ? this.#wideAt : this.#oneSeatAt;
    return nowMs - dispatchedAt > RECENT_MS ? GUESSED_MS : this.guessMs(seats);
  }

  /** Records the dispatch of one of its requests. */
  dispatched(seats: number, nowMs: number): void {
    if (seats > 1) this.#wideAt = nowMs;
    else this.#oneSeatAt = nowMs;
  }

  /** Records the duration of one of its requests. */
  ran(ms: number, seats: number): void {
    if (seats > 1) this.#wideMs += (ms - this.#wideMs) * NEWS;
    else this.#oneSeatMs += (ms - this.#oneSeatMs) * NEWS;
  }

  /** Another period begins. */
  turn(): void {
    this.workBefore = this.work;
    this.work = 0;
    this.refusedBefore = this.refused;
    this.refused = 0;
  }
}
