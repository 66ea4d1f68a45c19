/** One request on its way through a priority level, and the lists in which such requests stand. */
import type { FairQueue } from "./fair-queue.ts";
import type { ClientUsage, RefusalReason, SchemaUsage } from "./usage.ts";

/** What a request is expected to cost. */
export interface WorkEstimate {
  /** Seats while it runs. */
  readonly initialSeats: number;
  /** Seats for `extraMs` behind its answer, for what it leaves to do: watchers that hear of it. */
  readonly finalSeats: number;
  readonly extraMs: number;
  /** Memory that it holds while it runs. */
  readonly bytes: number;
}

/** The request of one object. */
export const ONE_SEAT: WorkEstimate = Object.freeze({ initialSeats: 1, finalSeats: 0, extraMs: 0, bytes: 0 });

/** `ended`: it has run, and its seats may still be held for what it leaves to do. */
export type SeatState = "waiting" | "running" | "refused" | "ended";

/** Made for each request; its level changes it. Times are monotonic milliseconds. */
export class SeatRequest {
  readonly usage: SchemaUsage;
  readonly client: ClientUsage;
  /** What tells its flow from others of the schema. */
  readonly distinguisher: string;
  /** What it is about, for views; the queues don't look at it. */
  readonly subject: unknown;
  readonly arrivedAt: number;
  readonly initialSeats: number;
  finalSeats: number;
  extraMs: number;
  bytes: number;
  state: SeatState = "waiting";
  startedAt = 0;
  endedAt = 0;
  /** How long it was thought to run when it began. */
  guessedMs = 0;
  reason: RefusalReason | undefined;
  /** It is given up then, where it has not begun. */
  waitUntil = Number.POSITIVE_INFINITY;
  /** Requests that stood in its queue when it came. */
  ahead = 0;
  /** Requests of its client that waited at its level then. */
  ownWaiting = 0;
  /** Virtual time of its arrival. */
  arrivedR = 0;
  queue: FairQueue | undefined;
  /** It has given its seats back before its end, and still holds its memory. */
  keepsBytes = false;
  /** What it adds to the work that waits in its queue. */
  work = 0;
  /** Called by its level where it had to wait: it runs now, or is refused. */
  decided: (() => void) | undefined;
  /** Called behind `decided`, for who waits for the decision. */
  onDecided: (() => void) | undefined;
  next: SeatRequest | undefined;
  previous: SeatRequest | undefined;

  constructor(
    of: {
      readonly usage: SchemaUsage;
      readonly client: ClientUsage;
      readonly distinguisher: string;
      readonly subject: unknown;
    },
    { initialSeats, finalSeats, extraMs }: WorkEstimate,
    countedBytes: number,
    nowMs: number,
  ) {
    this.usage = of.usage;
    this.client = of.client;
    this.distinguisher = of.distinguisher;
    this.subject = of.subject;
    this.arrivedAt = nowMs;
    this.initialSeats = initialSeats;
    this.finalSeats = finalSeats;
    this.extraMs = extraMs;
    this.bytes = countedBytes;
  }

  /** What it takes up from its beginning until all is done. */
  get seats(): number {
    return Math.max(this.initialSeats, this.finalSeats);
  }

  /** How long it has stood in line. */
  waitedMs(nowMs: number): number {
    if (this.reason === "queue-full" || this.reason === "concurrency-limit") return 0;
    return (this.state === "waiting" || this.state === "refused" ? nowMs : this.startedAt) - this.arrivedAt;
  }
}

/** Requests in the order of their coming; each is in one list at most, and leaves from anywhere at once. */
export class RequestList {
  first: SeatRequest | undefined;
  #last: SeatRequest | undefined;
  length = 0;

  push(request: SeatRequest): void {
    request.previous = this.#last;
    if (this.#last) this.#last.next = request;
    else this.first = request;
    this.#last = request;
    this.length++;
  }

  remove(request: SeatRequest): void {
    const { previous, next } = request;
    if (previous) previous.next = next;
    else this.first = next;
    if (next) next.previous = previous;
    else this.#last = previous;
    request.previous = undefined;
    request.next = undefined;
    this.length--;
  }

  /** The list may lose the request that was given last, and no other, meanwhile. */
  *[Symbol.iterator](): IterableIterator<SeatRequest> {
    let request = this.first;
    while (request) {
      const { next } = request;
      yield request;
      request = next;
    }
  }
}
