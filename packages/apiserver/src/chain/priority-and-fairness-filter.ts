/**
 * API Priority and Fairness (APF): every request takes seats of its priority level, queues if none are free,
 * and gets a 429 if the queue is full. Long-running requests are exempt, except watches while they send their
 * initial events.
 */
import type { Authorizer } from "@quorate/auth";
import type { Clock } from "@quorate/base";
import type { FlowControl } from "@quorate/flow";
import type { ObjectStores } from "@quorate/registry";
import type { Exchange } from "../exchange.ts";
import { estimateWork } from "../flow/estimate-work.ts";
import { explainWait } from "../flow/explain-wait.ts";
import { FLOW_HEADER } from "../flow/flow-header.ts";
import { FlowTicket } from "../flow/flow-ticket.ts";
import type { ReadWriteUse } from "../metrics/read-write-use.ts";
import { isLongRunning, isReading } from "../request/request-info.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";
import { sendTooManyRequests } from "./send-too-many-requests.ts";

/** The longest queue wait, whatever the request's timeout. */
const WAIT_MS_MAX = 60_000;
/** The fraction of its timeout that a request may spend queued. */
const WAITING_PART = 0.25;

/** The filter's dependencies. */
export interface FairnessOptions {
  readonly control: FlowControl;
  readonly use: ReadWriteUse;
  readonly stores: ObjectStores;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  /** For watches, which have no deadline. */
  readonly requestTimeoutMs: number;
}

/** Acquires and releases seats. */
export class PriorityAndFairnessFilter implements Filter {
  readonly stage = STAGE.queue;
  readonly #options: FairnessOptions;

  constructor(options: FairnessOptions) {
    this.#options = options;
  }

  apply(exchange: Exchange): void | Promise<void> {
    const { info } = exchange;
    if (isLongRunning(info) && info.verb !== "watch") return;
    const { control, stores, use } = this.#options;
    const user = exchange.user!;
    const flow = control.classify(user, info);
    const request = control.enter(flow, {
      user,
      namespace: info.namespace,
      work: estimateWork(stores, exchange, flow.level.widest),
      waitMsMax: this.#waitMsMax(exchange),
      subject: exchange,
    });
    const ticket = new FlowTicket(control, flow, request, use.executing[isReading(info) ? 0 : 1]);
    exchange.ticket = ticket;
    if (request.initialSeats > 1) exchange.audit?.annotate("quorate.io/seats", String(request.initialSeats));
    if (request.state === "running") ticket.begin();
    else if (request.state === "refused") this.#reject(exchange, ticket);
    else return this.#wait(exchange, ticket);
  }

  finish({ ticket }: Exchange): void {
    ticket?.end();
  }

  #waitMsMax({ deadlineAt, timing: { startedAt } }: Exchange): number {
    const { requestTimeoutMs } = this.#options;
    const givenMs = deadlineAt === Number.POSITIVE_INFINITY ? requestTimeoutMs : deadlineAt - startedAt;
    return Math.min(givenMs * WAITING_PART, WAIT_MS_MAX);
  }

  async #wait(exchange: Exchange, ticket: FlowTicket): Promise<void> {
    const { sink, info } = exchange;
    const waiting = this.#options.use.waiting[isReading(info) ? 0 : 1];
    const gone = () => ticket.withdraw();
    sink.on("close", gone);
    const { request } = ticket;
    const { control, authorizer, clock } = this.#options;
    waiting.add(1, request.arrivedAt);
    await control.decision(request);
    const now = clock.now();
    waiting.add(-1, now);
    sink.off("close", gone);
    if (request.state !== "running") {
      if (exchange.isClosed) exchange.abort();
      else this.#reject(exchange, ticket);
      return;
    }
    ticket.begin();
    ticket.explanation = explainWait(authorizer, exchange, ticket, now);
    const waited = `${Math.round(request.waitedMs(now))}ms`;
    exchange.audit?.annotate("apiserver.latency.k8s.io/apf-queue-wait", waited);
  }

  #reject(exchange: Exchange, ticket: FlowTicket): void {
    const { authorizer, clock } = this.#options;
    sendTooManyRequests(exchange, ticket.flow.level.retryAfter.seconds, {
      [FLOW_HEADER]: explainWait(authorizer, exchange, ticket, clock.now()),
    });
  }
}
