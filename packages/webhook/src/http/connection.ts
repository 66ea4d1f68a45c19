/** One HTTP/1.1 connection, which carries one request at a time. */
import type { Socket } from "node:net";
import { guardStream } from "@quorate/base";
import { AnswerReader, type HttpAnswer } from "./answer-reader.ts";

/** What becomes of a connection. */
export interface ConnectionWatch {
  opened(connection: Connection): void;
  /** Instead of `opened`. */
  unreachable(error: unknown): void;
  /** In any case, at last; perhaps twice. */
  closed(connection: Connection): void;
}

/** Told once of what became of a request. */
export interface Outcome {
  readonly answered: (answer: HttpAnswer) => void;
  /** `isStale`: the connection had been kept, and nothing of an answer has come. */
  readonly failed: (error: unknown, isStale: boolean) => void;
}

/** Bound: time for a connection and its handshake. */
const OPENING_MS = 30_000;

/** Begins to open when it is made. */
export class Connection {
  readonly #socket: Socket;
  readonly #watch: ConnectionWatch;
  #reader: AnswerReader | undefined;
  #outcome: Outcome | undefined;
  #isSettled = false;
  #isUsed = false;
  isOpen = false;

  /** `ready`: the event with which the socket can be written to. */
  constructor(socket: Socket, ready: "connect" | "secureConnect", watch: ConnectionWatch) {
    this.#socket = socket;
    this.#watch = watch;
    socket.setNoDelay(true);
    socket.setTimeout(OPENING_MS);
    socket.once(ready, () => {
      this.isOpen = true;
      this.#isSettled = true;
      watch.opened(this);
    });
    guardStream(socket).on("data", (piece: Buffer) => this.#take(piece));
    socket.on("end", () => this.#end());
    socket.on("error", (error) => this.#fail(error));
    socket.on("timeout", () => {
      if (!this.isOpen) this.#fail(Object.assign(new Error("i/o timeout"), { code: "ETIMEDOUT" }));
      this.destroy();
    });
    socket.on("close", () => {
      this.isOpen = false;
      this.#fail(new Error("EOF"));
      watch.closed(this);
    });
  }

  /** Of a connection that is open and has nothing to do. */
  carry(request: string, bodyBytesMax: number, outcome: Outcome): void {
    this.#reader = new AnswerReader(bodyBytesMax);
    this.#outcome = outcome;
    this.#socket.setTimeout(0);
    this.#socket.ref();
    this.#socket.write(request);
  }

  /** Waits for the next request, without keeping the process alive. */
  rest(idleMs: number): void {
    if (idleMs <= 0) {
      this.destroy();
      return;
    }
    this.#socket.setTimeout(idleMs);
    this.#socket.unref();
  }

  /** Ends the connection; whoever waits for an answer is told why. */
  abort(error: Error): void {
    this.#fail(error);
    this.destroy();
  }

  /** Ends the connection where nobody waits any more. */
  destroy(): void {
    this.isOpen = false;
    this.#isSettled = true;
    this.#outcome = undefined;
    this.#socket.destroy();
    this.#watch.closed(this);
  }

  #take(piece: Buffer): void {
    // Nobody has asked anything.
    if (this.#reader === undefined || this.#outcome === undefined) {
      this.destroy();
      return;
    }
    try {
      const answer = this.#reader.push(piece);
      if (answer !== undefined) this.#answer(answer);
    } catch (error) {
      this.abort(error as Error);
    }
  }

  #end(): void {
    if (this.#outcome === undefined || this.#reader === undefined) {
      // Nobody asks anything on it any more.
      if (this.isOpen) this.destroy();
      return;
    }
    try {
      this.#answer(this.#reader.end());
    } catch (error) {
      this.abort(error as Error);
    }
  }

  #answer(answer: HttpAnswer): void {
    const outcome = this.#outcome;
    this.#outcome = undefined;
    this.#isUsed = true;
    outcome?.answered(answer);
  }

  #fail(error: unknown): void {
    if (!this.#isSettled) {
      this.#isSettled = true;
      this.#watch.unreachable(error);
      return;
    }
    const outcome = this.#outcome;
    this.#outcome = undefined;
    outcome?.failed(error, this.#isUsed && !this.#reader?.hasBegun);
  }
}
