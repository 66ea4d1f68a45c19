/** One queue of a priority level, and the requests that wait in it or execute from it. */
import type { ClientUsage, RejectionReason, SchemaUsage } from "./usage.ts";

/** What a request is expected to cost. */
export interface WorkEstimate {
  /** Seats while it runs; a part of one must be a power of two, so that sums stay exact. */
  readonly initialSeats: number;
  /** Final seats, held for `extraMs` after the response, for the work of notifying watchers. */
  readonly finalSeats: number;
  readonly extraMs: number;
  /** Memory that it holds while it runs. */
  readonly bytes: number;
}

/** The estimate for a single-object request. */
export const ONE_SEAT: WorkEstimate = Object.freeze({ initialSeats: 1, finalSeats: 0, extraMs: 0, bytes: 0 });

/** `ended`: it has executed, and its final seats may still be held. */
export type SeatState = "waiting" | "running" | "refused" | "ended";

/** Created for each request; its level changes it. Times are monotonic milliseconds. */
export class SeatRequest {
  readonly usage: SchemaUsage;
  readonly client: ClientUsage;
  /** Its flow distinguisher. */
  readonly distinguisher: string;
  /** A description for dumps; the queues do not read it. */
  readonly subject: unknown;
  readonly arrivedAt: number;
  readonly initialSeats: number;
  finalSeats: number;
  extraMs: number;
  bytes: number;
  state: SeatState = "waiting";
  startedAt = 0;
  endedAt = 0;
  /** Its estimated duration at dispatch. */
  guessedMs = 0;
  reason: RejectionReason | undefined;
  /** It times out then, unless it was dispatched. */
  waitUntil = Number.POSITIVE_INFINITY;
  /** The length of its queue on arrival. */
  ahead = 0;
  /** Requests of its client that waited at its level then. */
  ownWaiting = 0;
  /** Virtual time of its arrival. */
  arrivedR = 0;
  queue: FairQueue | undefined;
  /** It has released its seats early, and still holds its memory. */
  keepsBytes = false;
  /** What it adds to the work that waits in its queue. */
  work = 0;
  /** Called by its level when a queued request is dispatched or rejected. */
  decided: (() => void) | undefined;
  /** Called after `decided`, for the caller that awaits the decision. */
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

  /** The seats that it occupies from dispatch to release. */
  get seats(): number {
    return Math.max(this.initialSeats, this.finalSeats);
  }

  /** How long it has been queued. */
  waitedMs(nowMs: number): number {
    if (this.reason === "queue-full" || this.reason === "concurrency-limit") return 0;
    return (this.state === "waiting" || this.state === "refused" ? nowMs : this.startedAt) - this.arrivedAt;
  }
}

/** A FIFO list with O(1) removal; a request is in at most one list. */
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

  /** During iteration, only the request that was yielded last may be removed. */
  *[Symbol.iterator](): IterableIterator<SeatRequest> {
    let request = this.first;
    while (request) {
      const { next } = request;
      yield request;
      request = next;
    }
  }
}

/** A request's expected work in seat-milliseconds, from its client's history so far. */
export function workOf(request: SeatRequest, guessMs = request.client.guessMs(request.initialSeats)): number {
  return request.initialSeats * guessMs + request.finalSeats * request.extraMs;
}

/** Only its priority level modifies its fields. */
export class FairQueue {
  readonly index: number;
  readonly waiting = new RequestList();
  seatsWaiting = 0;
  initialSeatsWaiting = 0;
  /** As estimated on arrival. */
  workWaiting = 0;
  running = 0;
  seatsInUse = 0;
  /** Virtual time at which its next request would begin, were seats shared out continuously. */
  nextR = 0;
  /** Its index among the non-empty queues; -1: it is empty. */
  place = -1;

  constructor(index: number) {
    this.index = index;
  }

  get isIdle(): boolean {
    return this.waiting.length === 0 && this.running === 0;
  }

  push(request: SeatRequest): void {
    this.waiting.push(request);
    this.seatsWaiting += request.seats;
    this.initialSeatsWaiting += request.initialSeats;
    request.work = workOf(request);
    this.workWaiting += request.work;
  }

  remove(request: SeatRequest): void {
    this.waiting.remove(request);
    this.seatsWaiting -= request.seats;
    this.initialSeatsWaiting -= request.initialSeats;
    // An empty queue has no work, despite rounding errors.
    this.workWaiting = this.waiting.length === 0 ? 0 : this.workWaiting - request.work;
  }

  /**
   * No request starts before its arrival in virtual time: an idle queue accumulates no credit. Otherwise a
   * queue that is rarely busy could later starve all others.
   */
  bound(): void {
    const { first } = this.waiting;
    if (first && this.nextR < first.arrivedR) this.nextR = first.arrivedR;
  }
}
