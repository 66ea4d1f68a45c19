/**
 * Spreads a client's burst of writes over turns of the event loop. APF gives out hundreds of seats and
 * exempts admins, but all requests share one thread: a turn that began so many writes could last a second,
 * and every other request needs several turns.
 *
 * A flow is here a user's writes to one resource. Waiting writes keep their seats and begin in the order of
 * their arrival, so flows that wait share the thread as APF has shared the seats.
 */
import { addCount, type Clock, endTurn } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import { isLongRunning, isReading } from "../request/request-info.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Writes that begin together, and so pass each step of a handler while its code is in the CPU caches. */
const BATCH_WRITES = 32;
/** Bound: no batch begins later in a turn. A busy server has long turns, of which writes get a third. */
const SLICE = { msMin: 10, ofLastTurn: 1 / 3 } as const;

/** Node runs a tick that a promise callback has asked for only when no promise callback is left. */
function afterPromiseCallbacks(run: () => void): void {
  queueMicrotask(() => process.nextTick(run));
}

/** A flow without waiting writes begins one batch a turn at once. A wait counts as time in a queue. */
export class WritePaceFilter implements Filter {
  readonly #clock: Clock;
  readonly #waiting: { readonly flow: string; readonly begin: () => void }[] = [];
  readonly #waitingByFlow = new Map<string, number>();
  /** Writes of this turn that did not wait. */
  readonly #begunByFlow = new Map<string, number>();
  /** Undefined if no write has begun in this turn. */
  #sliceBegunAtMs: number | undefined;
  #sliceMs: number = SLICE.msMin;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  apply({ info, user, timing }: Exchange): Promise<void> | undefined {
    if (isReading(info) || isLongRunning(info)) return undefined;
    if (this.#sliceBegunAtMs === undefined) this.#beginSlice();
    const flow = `${info.resource} ${user!.name}`;
    if (!this.#waitingByFlow.has(flow) && (this.#begunByFlow.get(flow) ?? 0) < BATCH_WRITES) {
      addCount(this.#begunByFlow, flow, 1);
      return undefined;
    }
    if (this.#waiting.length === 0) afterPromiseCallbacks(this.#beginBatch);
    timing.enter(STAGE.queue);
    addCount(this.#waitingByFlow, flow, 1);
    return new Promise((begin) => this.#waiting.push({ flow, begin }));
  }

  #beginSlice(): void {
    this.#sliceBegunAtMs = this.#clock.now();
    setImmediate(this.#nextTurn);
  }

  readonly #nextTurn = (): void => {
    const turnMs = this.#clock.now() - this.#sliceBegunAtMs!;
    this.#sliceMs = Math.max(SLICE.msMin, turnMs * SLICE.ofLastTurn);
    this.#sliceBegunAtMs = undefined;
    this.#begunByFlow.clear();
    if (this.#waiting.length === 0) return;
    this.#beginSlice();
    this.#beginBatch();
  };

  /** Runs when the writes that began before have got as far as they can in this turn. */
  readonly #beginBatch = (): void => {
    if (this.#waiting.length === 0 || this.#clock.now() - this.#sliceBegunAtMs! >= this.#sliceMs) {
      // The store works on them in its own thread meanwhile.
      endTurn();
      return;
    }
    for (const { flow, begin } of this.#waiting.splice(0, BATCH_WRITES)) {
      addCount(this.#waitingByFlow, flow, -1);
      begin();
    }
    afterPromiseCallbacks(this.#beginBatch);
  };
}
