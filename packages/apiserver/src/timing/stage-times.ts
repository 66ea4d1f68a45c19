/**
 * The latency of a request by stage: at every moment it is in one stage, so that the stages together add up
 * to the total. Also holds what else `quorate why` and traces report about the request.
 */
import type { Clock } from "@quorate/base";
import type { CommitTimes } from "@quorate/registry";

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

/** A call that the request waited for, within a stage. */
export interface RecordedCall {
  readonly kind: "plugin" | "webhook" | "policy";
  readonly name: string;
  /** Since the request arrived. */
  readonly startMs: number;
  readonly ms: number;
}

/** A request's place among the spans of a trace; ids in hexadecimal. */
export interface TraceContext {
  readonly traceId: string;
  readonly spanId: string;
  /** The client's span; "" where the trace begins here. */
  readonly parentId: string;
  /** The span of an untrusted client: linked, but not used as the parent. */
  readonly link?: { readonly traceId: string; readonly spanId: string };
}

/** Bound: recorded calls; a deletecollection makes one for each object. */
const CALLS_MAX = 100;
/** Shorter calls are recorded only for traced or explicitly recorded requests. */
const NOTED_MS = 1;
/** The largest value that V8 stores unboxed: half an hour, which only watches exceed. */
const US_MAX = 2 ** 31 - 1;

/** Whole microseconds in each stage, since the request arrived. */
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
  /** The part of `admissionUs` in which at least one webhook was being called. */
  webhooksUs = 0;
  /** The client requested a record of this request, however fast it is. */
  isRecordRequested = false;
  /** Absent if the request is not traced. */
  trace: TraceContext | undefined;
  /** The admission plugins, webhooks and policies that it waited for; absent if none. */
  calls: RecordedCall[] | undefined;
  /** Where the time of its slowest write went inside the store; absent if unknown. */
  commit: CommitTimes | undefined;
  /** The authorizer's reason for allowing it. */
  allowedBy = "";
  readonly #clock: Clock;
  #stage: Stage = STAGE.identification;
  #sinceUs = 0;
  #webhookEndedUs = 0;

  /** `waitedMs`: how long the request was queued before its first filter. */
  constructor(clock: Clock, waitedMs = 0) {
    this.#clock = clock;
    this.startedAt = clock.now() - waitedMs;
    this.queueUs = Math.min(waitedMs * 1000, US_MAX) | 0;
    this.#sinceUs = this.queueUs;
  }

  /** Monotonic milliseconds since the request arrived. */
  get elapsedMs(): number {
    return this.#clock.now() - this.startedAt;
  }

  /**
   * Switches to this stage and returns the previous one. Once the response has begun, all further time
   * belongs to it.
   */
  enter(stage: Stage): Stage {
    const before = this.#stage;
    if (before === stage || before === STAGE.answer) return before;
    this.settle();
    this.#stage = stage;
    return before;
  }

  /** Records one of its writes. */
  committed(took: CommitTimes | undefined): void {
    const { commit } = this;
    if (took === undefined) return;
    if (!commit || took.raftMs + took.applyMs > commit.raftMs + commit.applyMs) this.commit = took;
  }

  /** Records a call that took `ms` and has just ended. */
  waitedFor(kind: RecordedCall["kind"], name: string, ms: number): void {
    if (kind === "webhook") {
      // Validating webhooks are called in parallel: time that an earlier call covered counts once.
      const nowUs = Math.min(this.elapsedMs * 1000, US_MAX) | 0;
      this.webhooksUs += Math.min(ms * 1000, nowUs - this.#webhookEndedUs) | 0;
      this.#webhookEndedUs = nowUs;
    }
    if (ms < NOTED_MS && !this.isRecordRequested && this.trace === undefined) return;
    this.calls ??= [];
    if (this.calls.length < CALLS_MAX) this.calls.push({ kind, name, startMs: this.elapsedMs - ms, ms });
  }

  /** Accounts the current stage up to now; returns the microseconds since the request arrived. */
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
