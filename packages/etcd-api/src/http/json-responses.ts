/** Writes the responses of one call of the gateway as JSON, in their order; a large one takes many turns. */
import { untilDrained } from "@quorate/base";
import { inTurns } from "../rpc/in-turns.ts";
import { MessageParts } from "../rpc/message-parts.ts";
import { rpcError } from "../rpc/rpc-error.ts";
import type { RpcMethod } from "../rpc/rpc-table.ts";
import type { HttpResponse } from "./http-exchange.ts";
import { toJson } from "./json-message.ts";
import { PIECE_BYTES, writeJsonPieces } from "./json-pieces.ts";

/** Bound: encoded bytes of a response that becomes JSON in one piece. */
const WHOLE_BYTES_MAX = 4 * PIECE_BYTES;

/** Whether the response, an object or its bytes, is too large to become JSON in one piece. */
export function isLarge(message: object): message is MessageParts | Uint8Array {
  return (
    (message instanceof MessageParts || message instanceof Uint8Array) && message.length > WHOLE_BYTES_MAX
  );
}

/** A response that is not large, an object or its bytes. */
export function jsonOf(method: RpcMethod, message: object): object {
  const whole = message instanceof MessageParts ? Buffer.concat(message.parts) : message;
  return toJson(method.entry.response, whole instanceof Uint8Array ? method.response.decode(whole) : whole);
}

/** The body of one HTTP response. */
export class JsonResponses {
  readonly #method: RpcMethod;
  readonly #response: HttpResponse;
  /** The last of those that are not written yet. */
  #writing: Promise<void> | undefined;

  constructor(method: RpcMethod, response: HttpResponse) {
    this.#method = method;
    this.#response = response;
  }

  /** Writes a message between a prefix and a suffix. False signals backpressure: wait for `drained`. */
  send(message: object, before = "", after = ""): boolean {
    const response = this.#response;
    if (!response.headersSent) response.writeHead(200, { "content-type": "application/json" });
    if (!this.#writing && !isLarge(message)) return response.write(before + this.#textOf(message) + after);
    const writing = (this.#writing ?? Promise.resolve())
      .then(() => this.#write(message, before, after))
      // Half a message is out: the client must not take it for a whole one.
      .catch(() => void response.destroy())
      .then(() => {
        if (this.#writing === writing) this.#writing = undefined;
      });
    this.#writing = writing;
    return false;
  }

  /** Resolves when all that was sent is handed to the connection. */
  async written(): Promise<void> {
    while (this.#writing) await this.#writing;
  }

  /** Resolves when the send buffer has drained, or the client is gone. */
  async drained(): Promise<void> {
    await this.written();
    const response = this.#response;
    if (response.destroyed || !response.writableNeedDrain) return;
    await untilDrained(response, response);
  }

  #textOf(message: object): string {
    return JSON.stringify(jsonOf(this.#method, message));
  }

  async #write(message: object, before: string, after: string): Promise<void> {
    let held = before;
    const write = (text: string, isLast = false): void => {
      if (this.#response.destroyed) throw rpcError("CANCELLED");
      held += text;
      if (held.length < PIECE_BYTES && !isLast) return;
      if (held) this.#response.write(held);
      held = "";
    };
    if (isLarge(message)) {
      const parts = message instanceof MessageParts ? message.parts : [message];
      await inTurns(writeJsonPieces(this.#method.entry.response, parts, write));
    } else write(this.#textOf(message));
    write(after, true);
  }
}
