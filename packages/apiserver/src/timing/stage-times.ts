/**
 * Where the time of a request goes, as a few numbers: at every moment it is in one stage, so that the stages
 * together are the whole. An exchange is one, which saves every request an object of its own for it.
 */
import type { Clock } from "@quorate/base";

/** The stages; `RequestRecord` has their names and what they are. */
export const STAGE = {
  identification: 0,
  audit: 1,
  queue: 2,
  authorization: 3,
  body: 4,
  work: 5,
  admission: 6,
  store: 7,
  cache: 8,
  forwarding: 9,
  answer: 10,
} as const;

/** One of them. */
export type Stage = (typeof STAGE)[keyof typeof STAGE];

/** What fits into a number that needs no memory of its own: half an hour, beyond which only watches go. */
const US_MAX = 2 ** 31 - 1;

/** Whole microseconds in each stage, since the request came. */
export class StageTimes {
  /** Monotonic milliseconds. */
  readonly startedAt: number;
  identificationUs = 0;
  auditUs = 0;
  queueUs = 0;
  authorizationUs = 0;
  bodyUs = 0;
  workUs = 0;
  admissionUs = 0;
  storeUs = 0;
  cacheUs = 0;
  forwardingUs = 0;
  answerUs = 0;
  readonly #clock: Clock;
  #stage: Stage = STAGE.identification;
  #sinceUs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.startedAt = clock.now();
  }

  /** Monotonic milliseconds since the request came. */
  get elapsedMs(): number {
    return this.#clock.now() - this.startedAt;
  }

  /**
   * Its time goes to this stage from now on; gives the one that it was in. Once the answer has begun, all
   * that follows belongs to that.
   */
  enter(stage: Stage): Stage {
    const before = this.#stage;
    if (before === stage || before === STAGE.answer) return before;
    this.settle();
    this.#stage = stage;
    return before;
  }

  /** Counts the stage that it is in up to now; gives the microseconds since the request came. */
  settle(): number {
    const nowUs = Math.min(this.elapsedMs * 1000, US_MAX) | 0;
    const us = nowUs - this.#sinceUs;
    this.#sinceUs = nowUs;
    switch (this.#stage) {
      case STAGE.identification:
        this.identificationUs += us;
        break;
      case STAGE.audit:
        this.auditUs += us;
        break;
      case STAGE.queue:
        this.queueUs += us;
        break;
      case STAGE.authorization:
        this.authorizationUs += us;
        break;
      case STAGE.body:
        this.bodyUs += us;
        break;
      case STAGE.work:
        this.workUs += us;
        break;
      case STAGE.admission:
        this.admissionUs += us;
        break;
      case STAGE.store:
        this.storeUs += us;
        break;
      case STAGE.cache:
        this.cacheUs += us;
        break;
      case STAGE.forwarding:
        this.forwardingUs += us;
        break;
      case STAGE.answer:
        this.answerUs += us;
        break;
    }
    return nowUs;
  }
}
