/**
 * Forwards a request to another server and its answer to the client, body by body as they come. Whoever
 * breaks off ends both halves; an answer that breaks in the middle never looks complete.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { messageOf, startTimer } from "@quorate/base";
import { StatusError, serviceUnavailable } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import type { Backend, BackendAnswer, BackendCall, BackendRequest } from "./backend.ts";
import { forwardUpgrade } from "./forward-upgrade.ts";
import { requestHeaders } from "./forwarded-headers.ts";
import { sendAnswer } from "./send-answer.ts";

/** What the server is asked, as far as it is not what the client asked. */
export interface Forwarding {
  /** Path and query there. */
  readonly path: string;
  /** Added to the client's, or in their place; names in lower case. */
  readonly headers?: OutgoingHttpHeaders;
  /** How long it may take until the answer has begun. */
  readonly answerMs?: number;
  /** Changes an answer before it is sent, for example where its links lead. */
  readonly rewrite?: (answer: BackendAnswer) => BackendAnswer | Promise<BackendAnswer>;
}

/** Methods that may be sent again where a kept connection has ended under them. */
const REPEATABLE: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/**
 * Resolves when the answer is out or the client gone. Rejects with a StatusError (503) where the server can't
 * be reached; then nothing has been answered.
 */
export async function forward(exchange: Exchange, backend: Backend, forwarding: Forwarding): Promise<void> {
  const { request, sink } = exchange;
  const asked: BackendRequest = {
    method: exchange.method,
    path: escapedPath(forwarding.path),
    headers: { ...requestHeaders(exchange), ...forwarding.headers },
    hasBody: request.hasBody,
  };
  try {
    if (request.upgradesTo !== undefined) await forwardUpgrade(exchange, backend, asked, forwarding.rewrite);
    else await new Forwarded(exchange, backend, asked, forwarding).run();
  } catch (error) {
    if (sink.destroyed) return;
    if (error instanceof StatusError) throw error;
    throw serviceUnavailable(`error trying to reach service: ${messageOf(error)}`);
  }
}

class Forwarded {
  readonly #exchange: Exchange;
  readonly #backend: Backend;
  readonly #asked: BackendRequest;
  readonly #forwarding: Forwarding;
  #call: BackendCall | undefined;
  #isSent: boolean;

  constructor(exchange: Exchange, backend: Backend, asked: BackendRequest, forwarding: Forwarding) {
    this.#exchange = exchange;
    this.#backend = backend;
    this.#asked = asked;
    this.#forwarding = forwarding;
    this.#isSent = !asked.hasBody;
  }

  async run(): Promise<void> {
    const { sink, request } = this.#exchange;
    const leave = (): void => this.#call?.abort();
    sink.on("close", leave);
    try {
      const answer = await this.#inTime(this.#answer());
      const { rewrite } = this.#forwarding;
      await sendAnswer(this.#exchange, rewrite ? await rewrite(answer) : answer);
    } catch (error) {
      this.#call?.abort();
      throw error;
    } finally {
      sink.off("close", leave);
      // The server has said all that it has to say before it had read everything.
      if (!this.#isSent) {
        request.refuseBody();
        this.#call?.abort();
      }
    }
  }

  async #answer(): Promise<BackendAnswer> {
    for (let isFirst = true; ; isFirst = false) {
      const call = await this.#backend.open(this.#asked);
      this.#call = call;
      // It may also fail while nobody waits for it.
      call.body.on("error", () => {});
      if (this.#exchange.isClosed) call.abort();
      else if (!this.#isSent) this.#sendBody(call);
      try {
        return await call.answer;
      } catch (error) {
        const { method, hasBody } = this.#asked;
        const mayRepeat = isFirst && !hasBody && REPEATABLE.has(method) && call.isOnKept;
        if (!mayRepeat || this.#exchange.isClosed) throw error;
      }
    }
  }

  #sendBody(call: BackendCall): void {
    const { request } = this.#exchange;
    const { body } = call;
    body.on("drain", () => request.resumeBody());
    request.readBody({
      data: (chunk) => {
        if (!body.destroyed && !body.write(chunk)) request.pauseBody();
      },
      end: () => {
        this.#isSent = true;
        body.end();
      },
      broken: () => call.abort(),
    });
  }

  async #inTime(answer: Promise<BackendAnswer>): Promise<BackendAnswer> {
    const { answerMs } = this.#forwarding;
    if (answerMs === undefined) return answer;
    const late = new Error(`no answer within ${answerMs / 1000} s`);
    const tooLate = Promise.withResolvers<never>();
    const timer = startTimer(answerMs, () => tooLate.reject(late));
    try {
      return await Promise.race([answer, tooLate.promise]);
    } finally {
      timer.cancel();
      answer.catch(() => {});
    }
  }
}

/**
 * A request line takes ASCII alone; what a client has sent beyond it is escaped. So are `#` and, in the path,
 * `\`: they are plain characters here, but some backends end the URL at the one and split it at the other.
 */
function escapedPath(path: string): string {
  return path
    .toWellFormed()
    .replace(/[^\x21-\x7e]+|#/g, encodeURIComponent)
    .replace(/^[^?]*/, (head) => head.replaceAll("\\", "%5C"));
}
