/**
 * Records when connections were opened and how long their TLS handshakes took, which is part of a client's
 * latency.
 */
import type { Socket } from "node:net";
import type { Clock } from "@quorate/base";

/** A connection's timing, as seen by one of its requests. */
export interface OpenedConnection {
  /** From its first byte until the request arrived. */
  readonly ageMs: number;
  readonly handshakeMs: number;
}

interface Opened {
  readonly openedAt: number;
  readonly securedAt: number;
}

/** The timing of a server's open connections. */
export class ConnectionTimes {
  readonly #clock: Clock;
  /** Connections in their handshake, by peer address: TLS gives them another socket. */
  readonly #opening = new Map<string, number>();
  readonly #opened = new WeakMap<Socket, Opened>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Called before the handshake. */
  accepted(socket: Socket): void {
    const peer = peerOf(socket);
    this.#opening.set(peer, this.#clock.now());
    socket.once("close", () => this.#opening.delete(peer));
  }

  /** Called after the handshake; `socket` is the one that requests have. */
  secured(socket: Socket): void {
    const peer = peerOf(socket);
    const openedAt = this.#opening.get(peer);
    if (openedAt === undefined) return;
    this.#opening.delete(peer);
    this.#opened.set(socket, { openedAt, securedAt: this.#clock.now() });
  }

  /** Undefined where it is not known. */
  of(socket: Socket | undefined, now: number): OpenedConnection | undefined {
    const opened = socket && this.#opened.get(socket);
    if (opened === undefined) return undefined;
    const { openedAt, securedAt } = opened;
    return { ageMs: now - openedAt, handshakeMs: securedAt - openedAt };
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
