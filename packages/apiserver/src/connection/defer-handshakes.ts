/**
 * A server with many connections reads a new one's first bytes before TLS takes over, for two reasons.
 *
 * Node's TLS otherwise gives it a read buffer of 64 KiB for good; this way the buffer grows by need, in
 * pieces of 16 KiB, which is slower for large uploads.
 *
 * And it chooses whose handshake is next. client-go gives one 10 s. When thousands of kubelets reconnect, the
 * kernel's accept queue is that long: its oldest clients give up before or during their handshakes, and
 * return to its end. So connections queue here, and the newest goes first. Its client has time left, and a
 * liveness probe or kubectl does not wait for the kubelets that came before it.
 */
import type { Server } from "node:https";
import type { Socket } from "node:net";

/** Bound: handshakes that start in one turn of the event loop. Each takes one to four milliseconds. */
const STARTED_MAX = 16;
/** A turn that accepts this many leaves more in the kernel. Short turns fetch them sooner. */
const BACKLOG = { accepted: 32, startedMax: 4 } as const;

/** What `deferHandshakes` asks and tells its listener. */
export interface HandshakeOptions {
  /** For a client's first bytes. */
  readonly timeoutMs: number;
  /** Asked for each connection. */
  isCrowded(): boolean;
  /** Called for each handshake that starts while others still wait. */
  queued(): void;
}

/** Whether the client has closed its side, though what it sent before is still unread. */
function hasGivenUp(socket: Socket): boolean {
  return (
    socket.destroyed || (socket as { _readableState?: { ended?: boolean } })._readableState?.ended === true
  );
}

class HandshakeQueue {
  readonly #startTls: (socket: Socket) => void;
  readonly #options: HandshakeOptions;
  /** The newest last. Bound: the budget of connections, which also ends a wait of over a minute. */
  #waiting: Socket[] = [];
  #acceptedInTurn = 0;
  #startedInTurn = 0;
  #isScheduled = false;

  constructor(startTls: (socket: Socket) => void, options: HandshakeOptions) {
    this.#startTls = startTls;
    this.#options = options;
  }

  add(socket: Socket): void {
    this.#acceptedInTurn++;
    this.#schedule();
    if (!this.#options.isCrowded() && this.#startedInTurn < STARTED_MAX) {
      this.#start(socket);
      return;
    }
    const close = (): void => void socket.destroy();
    socket.on("error", close).setTimeout(this.#options.timeoutMs, close);
    socket.once("readable", () => {
      socket.setTimeout(0, close);
      // Node reads the end of a stream one turn after its bytes.
      setImmediate(() => this.#enqueue(socket));
    });
  }

  #enqueue(socket: Socket): void {
    if (hasGivenUp(socket)) {
      socket.destroy();
      return;
    }
    this.#waiting.push(socket.on("readable", closeIfGivenUp));
    this.#schedule();
  }

  #start(socket: Socket): void {
    this.#startedInTurn++;
    this.#startTls(socket);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurnEnd);
  }

  readonly #onTurnEnd = (): void => {
    this.#waiting = this.#waiting.filter(({ destroyed }) => !destroyed);
    const startedMax = this.#acceptedInTurn < BACKLOG.accepted ? STARTED_MAX : BACKLOG.startedMax;
    while (this.#startedInTurn < startedMax && this.#waiting.length > 0) {
      this.#start(this.#waiting.pop()!.off("readable", closeIfGivenUp));
      if (this.#waiting.length > 0) this.#options.queued();
    }
    this.#acceptedInTurn = 0;
    this.#startedInTurn = 0;
    this.#isScheduled = false;
    if (this.#waiting.length > 0) this.#schedule();
  };
}

function closeIfGivenUp(this: Socket): void {
  if (hasGivenUp(this)) this.destroy();
}

/** Call it before any other `connection` listener is added. */
export function deferHandshakes(server: Server, options: HandshakeOptions): void {
  const listeners = server.listeners("connection") as ((socket: Socket) => void)[];
  const queue = new HandshakeQueue((socket) => {
    for (const listener of listeners) listener.call(server, socket);
  }, options);
  server.removeAllListeners("connection");
  server.on("connection", (socket: Socket) => queue.add(socket));
}
