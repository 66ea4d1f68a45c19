/**
 * The reverse proxy: streams a request to a backend and its response to the client. If either side aborts,
 * both halves end; a truncated response never looks complete.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { messageOf, startTimer } from "@quorate/base";
import { StatusError, serviceUnavailable } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import type { Backend, BackendCall, BackendRequest, BackendResponse } from "./backend.ts";
import { forwardUpgrade } from "./forward-upgrade.ts";
import { requestHeaders } from "./forwarded-headers.ts";
import { RoundTrip } from "./round-trip.ts";
import { sendResponse } from "./send-response.ts";

/** How the backend request differs from the client's. */
export interface Forwarding {
  /** Path and query there. */
  readonly path: string;
  /** Added to the client's, or replacing them; names in lower case. */
  readonly headers?: OutgoingHttpHeaders;
  /** The timeout for the response headers. */
  readonly responseTimeoutMs?: number;
  /** Changes a response before it is sent, for example its links. */
  readonly rewrite?: (response: BackendResponse) => BackendResponse | Promise<BackendResponse>;
}

/**
 * Resolves when the response is sent or the client gone. Rejects with a StatusError (503) where the server
 * can't be reached; then no response has been sent.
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
  readonly #roundTrip: RoundTrip;
  readonly #forwarding: Forwarding;
  #isSent: boolean;

  constructor(exchange: Exchange, backend: Backend, asked: BackendRequest, forwarding: Forwarding) {
    this.#exchange = exchange;
    this.#roundTrip = new RoundTrip(backend, asked);
    this.#forwarding = forwarding;
    this.#isSent = !asked.hasBody;
  }

  async run(): Promise<void> {
    const { sink, request } = this.#exchange;
    const leave = (): void => this.#roundTrip.abort();
    if (this.#exchange.isClosed) leave();
    sink.on("close", leave);
    try {
      const response = await this.#inTime(this.#roundTrip.send((call) => this.#sendBody(call)));
      const { rewrite } = this.#forwarding;
      await sendResponse(this.#exchange, rewrite ? await rewrite(response) : response);
    } catch (error) {
      this.#roundTrip.abort();
      throw error;
    } finally {
      sink.off("close", leave);
      // The server completed its response before reading the whole request.
      if (!this.#isSent) {
        request.refuseBody();
        this.#roundTrip.abort();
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

  async #inTime(response: Promise<BackendResponse>): Promise<BackendResponse> {
    const { responseTimeoutMs } = this.#forwarding;
    if (responseTimeoutMs === undefined) return response;
    const late = new Error(`no response within ${responseTimeoutMs / 1000} s`);
    const tooLate = Promise.withResolvers<never>();
    const timer = startTimer(responseTimeoutMs, () => tooLate.reject(late));
    try {
      return await Promise.race([response, tooLate.promise]);
    } finally {
      timer.cancel();
      response.catch(() => {});
    }
  }
}

/**
 * A request line allows only ASCII; what a client has sent beyond it is escaped. So are `#` and, in the path,
 * `\`: they are plain characters here, but some backends end the URL at the one and split it at the other.
 */
function escapedPath(path: string): string {
  return path
    .toWellFormed()
    .replace(/[^\x21-\x7e]+|#/g, encodeURIComponent)
    .replace(/^[^?]*/, (head) => head.replaceAll("\\", "%5C"));
}
