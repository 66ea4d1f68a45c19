/**
 * Pipes two connections to each other until both have ended. Each side may half-close and still read; if one
 * breaks, the other gets what was read from it, and is ended.
 *
 * Bound: unread bytes are held only in the socket's buffer, and the sender is paused.
 */
import type { Duplex } from "node:stream";
import { startTimer, type Timer } from "@quorate/base";
import { passBytes } from "./pass-bytes.ts";

/** How long a connection may linger after its peer is gone. */
const LINGER_MS = 10_000;
/** Bound: a side that is silent this long after the other's end is closed; it may never close by itself. */
export const HALF_CLOSED_MS = 60_000;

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
  let isSilent = false;
  let timer: Timer | undefined;
  passBytes(from, to, () => {
    isSilent = false;
  });
  // `to` has ended, and all its bytes are written. If `from` is paused, its bytes wait for their reader.
  const watchSilence = (): void => {
    isSilent = !from.isPaused();
    timer = startTimer(HALF_CLOSED_MS, () => (isSilent ? from.destroy() : watchSilence()), false);
  };
  from.once("finish", watchSilence);
  return new Promise((resolve) => {
    const closed = (): void => {
      resolve();
      timer?.cancel();
      if (to.destroyed) return;
      // Safety: what `to` sends is read and dropped. Closing it with unread bytes would reset it, and discard
      // the last bytes of `from`.
      to.resume();
      const linger = startTimer(LINGER_MS, () => to.destroy(), false);
      to.once("close", () => linger.cancel());
    };
    if (from.destroyed) closed();
    else from.once("close", closed);
  });
}
