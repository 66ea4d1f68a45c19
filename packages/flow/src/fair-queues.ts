/**
 * The queue set of one APF priority level: dispatches waiting requests so that flows get equal shares of the
 * level's seats as long as they can use them (fair queuing by virtual time, KEP-1040).
 *
 *   R, the level's virtual time, runs as fast as one busy queue gets seats: min(demand, limit) / busy queues.
 *   A queue's next request begins, in a world without whole requests, at `nextR` and takes its work.
 *   Next is the head that would end first there. How long it runs is guessed by its client's requests so far,
 *   and `nextR` is put right when it is done.
 *
 * Invariant: when a method returns, every dispatchable request executes. Callers pass the time, in ms.
 */
import { type ByteBudget, SMALL_BYTES } from "./byte-budget.ts";
import type { Queuing } from "./configuration.ts";
import { FairQueue, RequestList, type SeatRequest, workOf } from "./fair-queue.ts";
import type { Occupancy, RejectionReason } from "./usage.ts";

/** Bound: idle queues that are retained for reuse; others are recreated on demand. */
const IDLE_KEPT_MAX = 1_024;
/** Virtual time is reset to 0 here, long before floating-point precision runs out. */
const EPOCH_R = 2 ** 40;

/**
 * The fraction of a level's seats that a client with more than half of them must leave free. A small request
 * that arrives during a flood then finds a free seat and need not wait for a large one to finish.
 */
const RESERVED_FRACTION = 1 / 16;

/** `seats`: too few are free. `kept`: the free ones are reserved for other clients. */
type Lack = "seats" | "kept" | "memory";

/** Called with the duration of a state; changes within MEASURED_MS are reported as one. */
export type OnPassed = (ms: number) => void;

const MEASURED_MS = 1;

/** The limits of a level's queues; they change at run time. */
export interface SeatLimits {
  /** Seats at the moment. */
  limit: number;
  /** The most seats that it may ever have; 0 disables the level. */
  upper: number;
}

/** The queues and the executing requests. */
export class FairQueues {
  readonly limits: SeatLimits = { limit: 0, upper: 0 };
  readonly running = new RequestList();
  waiting = 0;
  seatsWaiting = 0;
  seatsInUse = 0;
  /** Peak seats in use and in demand since the owner last reset them. */
  peak = 0;
  /** Seats that requests released early and that have not finished yet. */
  seatsYielded = 0;
  /** Memory of the executing requests. */
  bytesInUse = 0;
  /** How often virtual time was reset. */
  epochs = 0;
  /** The virtual time of the last dispatch, and that of its queue. */
  dispatchedR = 0;
  dispatchedNextR = 0;
  readonly isExempt: boolean;
  queuing: Queuing | undefined;
  readonly #budget: ByteBudget;
  readonly #onPassed: OnPassed;
  readonly #queues = new Map<number, FairQueue>();
  /** The non-empty queues, unordered. */
  readonly #lines: FairQueue[] = [];
  #busy = 0;
  #r = 0;
  #at: number;
  #unmeasuredMs = 0;
  #arrivals = 0;
  /** The queue that was served last: ties go round-robin from here. */
  #lastServed = 0;

  constructor(isExempt: boolean, budget: ByteBudget, onPassed: OnPassed, nowMs: number) {
    this.isExempt = isExempt;
    this.#budget = budget;
    this.#onPassed = onPassed;
    this.#at = nowMs;
  }

  /** Nothing waits or runs. */
  get isIdle(): boolean {
    return this.waiting === 0 && this.running.length === 0;
  }

  get r(): number {
    return this.#r;
  }

  /** The allocated queues, by index. */
  get queues(): ReadonlyMap<number, FairQueue> {
    return this.#queues;
  }

  /** The non-empty queues. */
  get lines(): readonly FairQueue[] {
    return this.#lines;
  }

  /** Dispatches, enqueues or rejects the request: its state shows which. */
  admit(request: SeatRequest, hand: readonly number[] | undefined, nowMs: number): void {
    this.passTo(nowMs);
    request.arrivedR = this.#r;
    const queue = hand && this.queuing ? this.#choose(hand) : undefined;
    request.queue = queue;
    const lack = this.#lackOf(request);
    if (lack === undefined && this.waiting === 0) {
      if (queue?.isIdle) this.#beginUse(queue);
      this.#run(request, nowMs);
      return;
    }
    request.ahead = queue?.waiting.length ?? 0;
    request.ownWaiting = request.client.waiting;
    if (!queue || queue.waiting.length >= this.queuing!.queueLengthMax) {
      const unqueued = lack === "memory" ? "memory" : "concurrency-limit";
      this.#refuse(request, queue ? "queue-full" : unqueued);
      return;
    }
    if (queue.isIdle) this.#beginUse(queue);
    this.#enqueue(queue, request);
    request.usage.queueLengths.observe(queue.waiting.length);
    this.dispatch(nowMs);
  }

  /** Dispatches what can execute. Called when limits have changed or memory was freed. */
  dispatch(nowMs: number): void {
    this.passTo(nowMs);
    while (this.waiting > 0) {
      const queue = this.#next();
      if (!queue) return;
      const request = queue.waiting.first!;
      this.dispatchedR = this.#r;
      this.dispatchedNextR = queue.nextR;
      this.#lastServed = queue.index;
      this.#leave(request, queue);
      this.#run(request, nowMs);
      queue.bound();
      request.decided?.();
    }
  }

  /** Removes a waiting request that timed out or whose client disconnected. */
  withdraw(request: SeatRequest, reason: RejectionReason, nowMs: number): void {
    this.passTo(nowMs);
    const queue = request.queue!;
    this.#leave(request, queue);
    if (queue.isIdle) this.#endUse(queue);
    else queue.bound();
    this.#refuse(request, reason);
    request.decided?.();
    this.dispatch(nowMs);
  }

  /** The response was sent. True: its seats are held for another `extraMs`, then call `release`. */
  finish(request: SeatRequest, nowMs: number): boolean {
    this.passTo(nowMs);
    const { queue } = request;
    request.state = "ended";
    this.running.remove(request);
    request.usage.running--;
    request.client.running--;
    if (!request.keepsBytes) this.giveBytes(request);
    if (queue) {
      queue.running--;
      queue.nextR -= request.initialSeats * (request.guessedMs - (nowMs - request.startedAt));
      queue.bound();
      if (queue.isIdle) this.#endUse(queue);
    }
    if (request.extraMs > 0) return true;
    this.release(request, nowMs);
    return false;
  }

  /** Releases the seats of a finished request. */
  release(request: SeatRequest, nowMs: number): void {
    this.passTo(nowMs);
    const { seats, queue, usage, client } = request;
    this.seatsInUse -= seats;
    if (queue) queue.seatsInUse -= seats;
    usage.seatsInUse -= seats;
    client.seatsInUse -= seats;
    if (this.waiting > 0) this.dispatch(nowMs);
  }

  /** Corrects the memory estimate of an executing request. */
  resize(request: SeatRequest, bytes: number): void {
    this.bytesInUse += bytes - request.bytes;
    this.#budget.take(bytes - request.bytes);
    request.bytes = bytes;
  }

  /** Advances virtual time and the metrics to now; call it before any change. */
  passTo(nowMs: number): void {
    const ms = nowMs - this.#at;
    if (ms <= 0) return;
    this.#at = nowMs;
    this.#unmeasuredMs += ms;
    if (this.#unmeasuredMs >= MEASURED_MS) {
      this.#onPassed(this.#unmeasuredMs);
      this.#unmeasuredMs = 0;
    }
    if (this.#busy === 0) return;
    this.#r += (ms * Math.min(this.seatsInUse + this.seatsWaiting, this.limits.limit)) / this.#busy;
    if (this.#r >= EPOCH_R) this.#beginEpoch();
  }

  #beginEpoch(): void {
    const past = this.#r;
    this.#r = 0;
    this.epochs++;
    for (const queue of this.#queues.values()) {
      queue.nextR -= past;
      for (const request of queue.waiting) request.arrivedR -= past;
    }
  }

  /** The queue of a hand with the least waiting work. */
  #choose(hand: readonly number[]): FairQueue {
    const { length } = hand;
    const start = this.#arrivals++ % length;
    if (this.waiting === 0) return this.#queueAt(hand[start]!);
    let best: FairQueue | undefined;
    for (let i = 0; i < length; i++) {
      const queue = this.#queueAt(hand[(start + i) % length]!);
      if (!best || queue.workWaiting < best.workWaiting) best = queue;
    }
    return best!;
  }

  #queueAt(index: number): FairQueue {
    let queue = this.#queues.get(index);
    if (!queue) {
      if (this.#queues.size >= IDLE_KEPT_MAX) this.#forgetIdle();
      queue = new FairQueue(index);
      this.#queues.set(index, queue);
    }
    return queue;
  }

  #forgetIdle(): void {
    for (const [index, queue] of this.#queues) {
      if (queue.isIdle && queue.seatsInUse === 0) this.#queues.delete(index);
    }
  }

  #beginUse(queue: FairQueue): void {
    queue.nextR = this.#r;
    this.#busy++;
  }

  #endUse(queue: FairQueue): void {
    this.#busy--;
    // The number of queues was reduced: this one is no longer dealt.
    if (this.queuing === undefined || queue.index >= this.queuing.queues) this.#queues.delete(queue.index);
  }

  /** What the level lacks for a request; undefined if it may run now. */
  #lackOf(request: SeatRequest): Lack | undefined {
    if (this.isExempt) return undefined;
    const { seats, bytes, client } = request;
    const { limit, upper } = this.limits;
    const free = limit - this.seatsInUse;
    // A request wider than the level runs alone, and a level that has lent all its seats can run one.
    const isAlone = upper > 0 && this.running.length === 0 && (free > 0 || this.seatsInUse === 0);
    if (seats > free && !(seats > limit && isAlone)) return "seats";
    if (
      request.queue &&
      client.seatsInUse * 2 > limit &&
      seats > free - Math.floor(limit * RESERVED_FRACTION)
    ) {
      return "kept";
    }
    return this.#budget.hasRoom(bytes, this.bytesInUse) ? undefined : "memory";
  }

  /**
   * The queue whose head is dispatched next, if it can execute. Seats are reserved for a wide request; but a
   * head that is blocked only by its own or its client's usage is overtaken.
   */
  #next(): FairQueue | undefined {
    const best = this.#first(() => true);
    if (!best) return undefined;
    const head = best.waiting.first!;
    const lack = this.#lackOf(head);
    if (lack === undefined) return best;
    if (lack === "seats") {
      head.usage.unaccommodated++;
      return undefined;
    }
    return this.#first((other) => {
      const isOther = lack === "kept" ? other.client !== head.client : other.bytes <= SMALL_BYTES;
      return isOther && this.#lackOf(other) === undefined;
    });
  }

  #first(matchesSubject: (head: SeatRequest) => boolean): FairQueue | undefined {
    const count = this.queuing?.queues ?? this.#queues.size;
    let best: FairQueue | undefined;
    let bestEnd = Number.POSITIVE_INFINITY;
    let bestTurn = 0;
    for (const queue of this.#lines) {
      const head = queue.waiting.first!;
      const end = queue.nextR + workOf(head, head.client.recentGuessMs(head.initialSeats, this.#at));
      if (end > bestEnd || !matchesSubject(head)) continue;
      const turn = (queue.index - this.#lastServed - 1 + count) % count;
      if (end === bestEnd && turn > bestTurn) continue;
      best = queue;
      bestEnd = end;
      bestTurn = turn;
    }
    return best;
  }

  #enqueue(queue: FairQueue, request: SeatRequest): void {
    const { seats, usage, client } = request;
    queue.push(request);
    if (queue.place < 0) queue.place = this.#lines.push(queue) - 1;
    this.waiting++;
    this.seatsWaiting += seats;
    addWaiting(usage, 1, seats);
    addWaiting(client, 1, seats);
    this.#notePeak();
    queue.bound();
  }

  #leave(request: SeatRequest, queue: FairQueue): void {
    const { seats, usage, client } = request;
    queue.remove(request);
    if (queue.waiting.length === 0) {
      const last = this.#lines.pop()!;
      if (last !== queue) {
        this.#lines[queue.place] = last;
        last.place = queue.place;
      }
      queue.place = -1;
    }
    this.waiting--;
    this.seatsWaiting -= seats;
    addWaiting(usage, -1, -seats);
    addWaiting(client, -1, -seats);
  }

  #run(request: SeatRequest, nowMs: number): void {
    const { queue, usage, client } = request;
    const { limit } = this.limits;
    if (request.finalSeats > limit && limit > 0 && !this.isExempt) {
      // The same work on fewer seats.
      request.extraMs *= request.finalSeats / limit;
      request.finalSeats = limit;
    }
    const { seats } = request;
    request.state = "running";
    request.startedAt = nowMs;
    request.guessedMs = client.guessMs(request.initialSeats);
    client.dispatched(request.initialSeats, nowMs);
    this.running.push(request);
    this.seatsInUse += seats;
    this.bytesInUse += request.bytes;
    this.#budget.take(request.bytes);
    usage.running++;
    usage.seatsInUse += seats;
    usage.dispatched++;
    client.running++;
    client.seatsInUse += seats;
    this.#notePeak();
    if (!queue) return;
    queue.running++;
    queue.seatsInUse += seats;
    queue.nextR += workOf(request);
  }

  #notePeak(): void {
    const demanded = this.seatsInUse + this.seatsWaiting;
    if (demanded > this.peak) this.peak = demanded;
  }

  #refuse(request: SeatRequest, reason: RejectionReason): void {
    request.state = "refused";
    request.reason = reason;
    request.usage.refuse(reason);
    request.client.refused++;
  }

  /** The request holds no memory any more. */
  giveBytes(request: SeatRequest): void {
    this.bytesInUse -= request.bytes;
    this.#budget.give(request.bytes);
    request.bytes = 0;
  }
}

function addWaiting(occupancy: Occupancy, requests: number, seats: number): void {
  occupancy.waiting += requests;
  occupancy.seatsWaiting += seats;
}
