/**
 * Panic recovery: turns whatever a filter or handler throws into a Status. A StatusError is a regular
 * response; anything else is a bug, logged with its stack and sent to the client as a 500 without details.
 */
import { type Log, messageOf } from "@quorate/base";
import { internalError, StatusError } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";
import { sendStatus } from "../response/send-status.ts";

/** The last error handler: afterwards the exchange has a response. It never throws. */
export class PanicGuard {
  readonly #log: Log;
  readonly #schema: SchemaRegistry;

  constructor(log: Log, schema: SchemaRegistry) {
    this.#log = log;
    this.#schema = schema;
  }

  /** The rest of the request's body is rejected. */
  handle(exchange: Exchange, error: unknown): void {
    try {
      this.#respond(exchange, error);
      exchange.request.refuseBody();
    } catch (defect) {
      this.#report(exchange, defect);
      exchange.abort();
    }
  }

  #respond(exchange: Exchange, error: unknown): void {
    if (exchange.hasResponded) {
      if (!(error instanceof StatusError)) this.#report(exchange, error);
      // Compat: a response that is aborted midway must not look complete.
      if (!exchange.isClosed && !exchange.sink.writableEnded) exchange.abort();
      return;
    }
    if (error instanceof StatusError) {
      sendStatus(exchange, error, this.#schema);
      return;
    }
    this.#report(exchange, error);
    sendStatus(exchange, internalError(messageOf(error), { cause: error }), this.#schema);
  }

  #report(exchange: Exchange, error: unknown): void {
    exchange.isPanicked = true;
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#log("error", "request failed", { method: exchange.method, path: exchange.path, error: stack });
  }
}
