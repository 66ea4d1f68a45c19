/**
 * A WebSocket as a two-way stream of bytes: each write a message, each message a piece. Tunnels run on it.
 */
import { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import type { WebSocket } from "ws";

/** Bound: what was written and has not reached the connection. */
const UNSENT_BYTES_MAX = 256 * 1024;
const GOOD_END = 1000;
/** How long a silent peer may take to close its end; client-go pings every 5 s. */
const LINGER_MS = 10_000;

/** Owns the WebSocket: closed with the stream. */
export class MessageStream extends Duplex {
  readonly #webSocket: WebSocket;

  constructor(webSocket: WebSocket) {
    super({ allowHalfOpen: false });
    guardStream(this);
    this.#webSocket = webSocket;
    webSocket.on("message", (message: Buffer) => {
      if (message.length > 0 && !this.readableEnded && !this.push(message)) webSocket.pause();
    });
    webSocket.on("close", () => {
      this.push(null);
      this.destroy();
    });
    webSocket.on("error", (error) => this.destroy(error));
  }

  override _read(): void {
    if (this.#webSocket.isPaused) this.#webSocket.resume();
  }

  override _write(bytes: Buffer, _encoding: BufferEncoding, written: (error?: Error | null) => void): void {
    sendMessage(this.#webSocket, bytes, written);
  }

  override _final(done: () => void): void {
    closeWebSocket(this.#webSocket);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (error === null) closeWebSocket(this.#webSocket);
    else this.#webSocket.terminate();
    done(error);
  }
}

/** Sends a message; `written` is called as soon as another may follow. */
export function sendMessage(
  webSocket: WebSocket,
  message: Buffer | string,
  written: (error?: Error | null) => void,
): void {
  if (webSocket.readyState !== webSocket.OPEN) {
    written();
    return;
  }
  const isLate = webSocket.bufferedAmount >= UNSENT_BYTES_MAX;
  // A disconnected peer reads no more; the close event reports the end of the connection.
  webSocket.send(message, { binary: typeof message !== "string" }, isLate ? () => written() : () => {});
  if (!isLate) written();
}

/**
 * Closes gracefully, and forcibly after a timeout. That waits for a slow peer to take what was sent, up to
 * the `closeTimeout` of the WebSocket.
 *
 * Safety: the kernel may still hold megabytes for a peer that pings. If the socket were closed, the next ping
 * would make it reset the connection and discard them.
 */
export function closeWebSocket(webSocket: WebSocket): void {
  if (webSocket.readyState === webSocket.CLOSED) return;
  webSocket.close(GOOD_END);
  // Incoming data is still read, or the close frame would never be seen.
  if (webSocket.isPaused) webSocket.resume();
  const linger = (): NodeJS.Timeout => {
    const isSent = webSocket.bufferedAmount === 0;
    return setTimeout(() => {
      if (isSent) webSocket.terminate();
      else timer = linger();
    }, LINGER_MS).unref();
  };
  let timer = linger();
  webSocket.on("ping", () => {
    clearTimeout(timer);
    timer = linger();
  });
  webSocket.once("close", () => clearTimeout(timer));
}
