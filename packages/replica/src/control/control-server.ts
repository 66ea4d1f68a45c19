/**
 * Admin calls on the peer port: any client with a peer certificate may get the status, change the membership
 * or take a backup, even if no other API is served. A connection carries one call at a time; a call's chunks
 * precede its response, with backpressure.
 */
import type { Socket } from "node:net";
import { CodedError, messageOf, untilDrained } from "@quorate/base";
import type { ByteReader } from "../codec/byte-reader.ts";
import { encodeFrame, FRAME } from "../peers/peer-frame.ts";
import type { ControlResponse } from "../peers/peer-transport.ts";
import { pack, unpack } from "./control-codec.ts";

/** Serves the calls of one connection. */
export class ControlServer {
  readonly #socket: Socket;
  readonly #handler: (request: unknown) => Promise<ControlResponse>;
  #last: Promise<void> = Promise.resolve();

  constructor(socket: Socket, handler: (request: unknown) => Promise<ControlResponse>) {
    this.#socket = socket;
    this.#handler = handler;
  }

  /** Handles a call. Throws MALFORMED_FRAME if it can't be decoded. */
  ask(body: ByteReader): void {
    let request: unknown;
    try {
      request = unpack(Buffer.from(body.bytes()));
    } catch {
      throw new CodedError("MALFORMED_FRAME", "malformed frame: a call that can't be read");
    }
    this.#last = this.#last.then(() => this.#carryOut(request));
  }

  async #carryOut(request: unknown): Promise<void> {
    let outcome: unknown;
    try {
      const { result, chunks } = await this.#handler(request);
      for await (const chunk of chunks ?? []) {
        await this.#write(encodeFrame(FRAME.controlChunk, (w) => w.bytes(chunk)));
      }
      outcome = { result };
    } catch (error) {
      outcome = { code: (error as CodedError).code ?? "INTERNAL", message: messageOf(error) };
    }
    await this.#write(encodeFrame(FRAME.controlResponse, (w) => w.bytes(pack(outcome)))).catch(() => {});
  }

  async #write(frame: Buffer): Promise<void> {
    const socket = this.#socket;
    if (socket.destroyed) throw new CodedError("UNAVAILABLE", "the connection was closed");
    if (!socket.write(frame)) await untilDrained(socket, socket);
  }
}
