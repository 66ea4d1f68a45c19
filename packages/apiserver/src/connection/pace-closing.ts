/**
 * Closes a few connections in each turn of the event loop when their clients leave in a crowd, as behind a
 * load balancer that restarts. Closing those of 5,000 kubelets with their watches takes about two seconds.
 *
 * Safety: only a socket that can deliver no more data waits. What the server closes itself is closed at once.
 */
import { Socket } from "node:net";

/** Bound: a kubelet's connection takes a third of a millisecond. */
const CLOSED_A_TURN = 32;

/** Bound: two for each open connection. */
const waiting: (() => void)[] = [];
let closedThisTurn = 0;

function inTurn(close: () => void): void {
  if (closedThisTurn === CLOSED_A_TURN) {
    waiting.push(close);
    return;
  }
  if (closedThisTurn++ === 0) setImmediate(nextTurn);
  close();
}

function nextTurn(): void {
  closedThisTurn = 0;
  for (const close of waiting.splice(0, CLOSED_A_TURN)) inTurn(close);
}

type Done = (error?: Error | null) => void;

/** Waits if it follows the client's FIN. */
function pacedFinal(this: Socket, done: Done): void {
  const close = () => Socket.prototype._final.call(this, done);
  if (this.readableEnded) inTurn(close);
  else close();
}

/** Waits if it follows the client's RST. */
function pacedDestroy(this: Socket, error: NodeJS.ErrnoException | null, done: Done): void {
  const close = () => Socket.prototype._destroy.call(this, error, done);
  if (error?.syscall === "read") inTurn(close);
  else close();
}

/** The sockets of a thread share one pace. */
export function paceClosing(socket: Socket): void {
  socket._final = pacedFinal;
  socket._destroy = pacedDestroy;
}
