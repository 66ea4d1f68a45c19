/** A keep-alive pool of HTTP/1.1 connections to one server. */

import type { Duplex } from "node:stream";
import { nodeHttp } from "@quorate/http2";
import type { Dialler } from "./backend-address.ts";

/** Bound: idle connections, and their idle timeout. */
const IDLE_MAX = 32;
const IDLE_MS = 90_000;

type Created = (error: Error | null, socket: Duplex) => void;

/** Node's agent, using connections that we dial. */
export class KeepAliveAgent extends nodeHttp.Agent {
  readonly #dialler: Dialler;
  readonly #spare: Duplex[] = [];
  #isRetired = false;

  constructor(dialler: Dialler) {
    super({ keepAlive: true, maxFreeSockets: IDLE_MAX, timeout: IDLE_MS, scheduling: "lifo" });
    this.#dialler = dialler;
  }

  /** A connection that was made already is used for the next request that needs one. */
  add(socket: Duplex): void {
    this.#spare.push(socket);
  }

  override createConnection(_options: unknown, created?: Created): undefined {
    const spare = this.#spare.pop();
    const socket = spare ? Promise.resolve(spare) : this.#dialler.dial(["http/1.1"]);
    socket.then(
      (made) => created?.(null, made),
      (error: Error) => (created as ((error: Error) => void) | undefined)?.(error),
    );
  }

  /** Only a real socket can be pooled: a tunnelled stream does not report that it has closed. */
  override keepSocketAlive(socket: Duplex): boolean {
    return (
      !this.#isRetired && "setKeepAlive" in socket && (super.keepSocketAlive(socket) as unknown as boolean)
    );
  }

  /** Each ends with its request. */
  retire(): void {
    this.#isRetired = true;
    for (const sockets of Object.values(this.freeSockets)) for (const socket of sockets!) socket.destroy();
  }

  override destroy(): void {
    for (const socket of this.#spare.splice(0)) socket.destroy();
    super.destroy();
  }
}
