/**
 * A WebSocket whose messages belong to numbered channels, each a two-way Node stream. Either end of a
 * connection can be one.
 *
 * Bound: CHANNEL_BYTES_MAX plus one chunk are buffered for an unread channel; then the whole connection is
 * paused, as in kube-apiserver.
 */
import { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import type { WebSocket } from "ws";
import { endsMessage } from "./accept-web-socket.ts";
import {
  type ChannelProtocol,
  ChannelReader,
  channelMessage,
  channelProtocol,
  END_SIGNAL,
} from "./channel-protocol.ts";
import { closeWebSocket, sendMessage } from "./message-stream.ts";

const CHANNEL_BYTES_MAX = 256 * 1024;

/** What the ends of a connection differ in. */
export interface ChannelSocketOptions {
  /** As agreed on; "" where the client named none. */
  readonly protocol: string;
  /** The channels that the peer may write to; what comes for others is discarded. */
  readonly readable: readonly number[];
  readonly channels: number;
  /** Clients signal the end of a channel if the protocol can; servers end the connection. */
  readonly isClient?: boolean;
  /** The idle timeout: the connection ends after this long without a message; absent: never. */
  readonly idleTimeoutMs?: number;
}

/** One channel. Its end in one direction is not the end of the other. */
class Channel extends Duplex {
  readonly number: number;
  readonly #owner: ChannelSocket;

  constructor(owner: ChannelSocket, number: number) {
    super({ allowHalfOpen: true });
    this.#owner = owner;
    this.number = number;
    guardStream(this).on("error", () => {});
  }

  /** False if the connection is to wait. */
  receive(piece: Buffer): boolean {
    if (this.readableEnded || this.destroyed) return true;
    this.push(piece);
    return this.readableLength < CHANNEL_BYTES_MAX;
  }

  override _read(): void {
    this.#owner.letGo(this);
  }

  override _write(bytes: Buffer, _encoding: BufferEncoding, written: (error?: Error | null) => void): void {
    this.#owner.send(this.number, bytes, written);
  }

  override _final(done: () => void): void {
    this.#owner.end(this.number);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#owner.letGo(this);
    done(error);
  }
}

/** Owns the WebSocket. */
export class ChannelSocket {
  readonly channels: readonly Channel[];
  /** Resolves when the connection is closed, whoever ended it. */
  readonly closed: Promise<void>;
  readonly #webSocket: WebSocket;
  readonly #protocol: ChannelProtocol;
  readonly #reader: ChannelReader;
  readonly #options: ChannelSocketOptions;
  readonly #full = new Set<Channel>();
  readonly #ended = new Set<Channel>();
  #activeAt = Date.now();
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(webSocket: WebSocket, options: ChannelSocketOptions) {
    this.#webSocket = webSocket;
    this.#options = options;
    this.#protocol = channelProtocol(options.protocol);
    this.#reader = new ChannelReader(this.#protocol);
    this.channels = Array.from({ length: options.channels }, (_, number) => new Channel(this, number));
    webSocket.on("message", (message: Buffer) => this.#receive(message));
    this.closed = new Promise((resolve) => {
      webSocket.once("close", () => {
        clearTimeout(this.#idleTimer);
        for (const channel of this.channels) this.#endReading(channel);
        resolve();
      });
    });
    this.#watchIdle();
  }

  /** Ends the connection after what was written. */
  close(): void {
    closeWebSocket(this.#webSocket);
  }

  /** Ends it at once. */
  destroy(): void {
    this.#webSocket.terminate();
  }

  /** `written` is called when more may follow. */
  send(channel: number, piece: Buffer, written: (error?: Error | null) => void): void {
    this.#activeAt = Date.now();
    sendMessage(this.#webSocket, channelMessage(this.#protocol, channel, piece), written);
  }

  /** Half-closes a channel, if the protocol has a signal for that. */
  end(channel: number): void {
    if (!this.#options.isClient || !this.#protocol.endsChannels) return;
    sendMessage(this.#webSocket, Buffer.from([END_SIGNAL, channel]), () => {});
  }

  letGo(channel: Channel): void {
    if (this.#full.delete(channel) && this.#full.size === 0 && this.#webSocket.isPaused) {
      this.#webSocket.resume();
    }
  }

  #receive(message: Buffer): void {
    this.#activeAt = Date.now();
    const event = this.#reader.read(message, endsMessage(this.#webSocket));
    if (event === undefined) return;
    const number = "channel" in event ? event.channel : "ended" in event ? event.ended : -1;
    const channel = this.channels[number];
    if (!("channel" in event)) {
      if (channel === undefined) this.close();
      else this.#endReading(channel);
      return;
    }
    if (channel === undefined || !this.#options.readable.includes(number) || this.#ended.has(channel)) return;
    if (event.piece.length === 0 || channel.receive(event.piece)) return;
    this.#full.add(channel);
    this.#webSocket.pause();
  }

  #endReading(channel: Channel): void {
    if (this.#ended.has(channel)) return;
    this.#ended.add(channel);
    channel.push(null);
  }

  #watchIdle(): void {
    const { idleTimeoutMs } = this.#options;
    if (idleTimeoutMs === undefined) return;
    const left = this.#activeAt + idleTimeoutMs - Date.now();
    if (left <= 0) this.close();
    else this.#idleTimer = setTimeout(() => this.#watchIdle(), left).unref();
  }
}
