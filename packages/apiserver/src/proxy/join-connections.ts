/**
 * Pipes two connections to each other until both have ended. Each side may half-close and still read; if one
 * breaks, so does the other.
 *
 * Bound: unread bytes are held only in the socket's buffer, and the sender is paused.
 */
import type { Duplex } from "node:stream";
import { startTimer } from "@quorate/base";
import { passBytes } from "./pass-bytes.ts";

/** How long a connection may linger after its peer is gone. */
const LINGER_MS = 10_000;

/** A connection, with the bytes already read from it. */
export interface JoinedConnection {
  readonly socket: Duplex;
  readonly head: Buffer;
}

/** Resolves when both are closed. */
export async function joinConnections(one: JoinedConnection, other: JoinedConnection): Promise<void> {
  await Promise.all([pass(one, other.socket), pass(other, one.socket)]);
}

function pass({ socket: from, head }: JoinedConnection, to: Duplex): Promise<void> {
  from.allowHalfOpen = true;
  from.on("error", () => from.destroy());
  if (head.length > 0) to.write(head);
  passBytes(from, to);
  return new Promise((resolve) => {
    const closed = (): void => {
      resolve();
      if (!from.readableEnded) to.destroy();
      else if (!to.destroyed) {
        const timer = startTimer(LINGER_MS, () => to.destroy(), false);
        to.once("close", () => timer.cancel());
      }
    };
    if (from.destroyed) closed();
    else from.once("close", closed);
  });
}
