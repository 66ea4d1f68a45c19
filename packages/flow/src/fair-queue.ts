/** One queue of a priority level: its waiting and executing requests, and its virtual time. */
import { RequestList, type SeatRequest } from "./seat-request.ts";

/** A request's expected work in seat-milliseconds, from its client's history so far. */
export function workOf({ initialSeats, finalSeats, extraMs, client }: SeatRequest): number {
  return initialSeats * client.guessMs(initialSeats) + finalSeats * extraMs;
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
