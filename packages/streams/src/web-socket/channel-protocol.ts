/**
 * The WebSocket protocols of Kubernetes in which each message begins with the number of a channel: as a
 * byte, or as a digit before base64. Version 5 can end a channel alone: 255, then its number.
 *
 *   channel.k8s.io          01 66 6f 6f      "foo" on channel 1
 *   base64.channel.k8s.io   1Zm9v            the same
 */

/** The properties that a subprotocol's name implies. */
export interface ChannelProtocol {
  readonly isBase64: boolean;
  readonly endsChannels: boolean;
}

/** A message that ends a channel begins with it. */
export const END_SIGNAL = 255;
const DIGIT_ZERO = 48;
const LINE_ENDS = /[\r\n]/g;
const BASE64_NAME = /(^|\.)base64\.channel\.k8s\.io$/;

/** "" is the protocol of a client that names none. */
export function channelProtocol(name: string): ChannelProtocol {
  return { isBase64: BASE64_NAME.test(name), endsChannels: name === "v5.channel.k8s.io" };
}

/** A piece of a channel as a message. */
export function channelMessage(protocol: ChannelProtocol, channel: number, piece: Buffer): Buffer | string {
  if (protocol.isBase64) return `${channel}${piece.toString("base64")}`;
  const message = Buffer.allocUnsafe(piece.length + 1);
  message[0] = channel;
  piece.copy(message, 1);
  return message;
}

/** A decoded message. */
export type ChannelEvent =
  | { readonly channel: number; readonly piece: Buffer }
  | { readonly ended: number }
  /** The peer violates the protocol. */
  | { readonly isWrong: true };

/** Reads the messages of one connection, each in any number of pieces. */
export class ChannelReader {
  readonly #protocol: ChannelProtocol;
  /** The first byte of the message that is being read. */
  #first: number | undefined;
  /** Bytes that can't be decoded without the next chunk, as Latin-1: three at most. */
  #held = "";

  constructor(protocol: ChannelProtocol) {
    this.#protocol = protocol;
  }

  /** Undefined if the chunk yields no event by itself. */
  read(piece: Buffer, isLast: boolean): ChannelEvent | undefined {
    const first = this.#first ?? piece[0];
    if (first === undefined) return undefined;
    const rest = this.#first === undefined ? piece.subarray(1) : piece;
    this.#first = isLast ? undefined : first;
    if (this.#protocol.endsChannels && first === END_SIGNAL) return this.#readEnd(rest, isLast);
    if (!this.#protocol.isBase64) return { channel: first, piece: rest };
    const text = this.#held + rest.toString("latin1").replace(LINE_ENDS, "");
    const whole = isLast ? text.length : text.length - (text.length % 4);
    this.#held = text.slice(whole);
    return { channel: first - DIGIT_ZERO, piece: Buffer.from(text.slice(0, whole), "base64") };
  }

  #readEnd(rest: Buffer, isLast: boolean): ChannelEvent | undefined {
    const named = (this.#held + rest.toString("latin1", 0, 2)).slice(0, 2);
    this.#held = isLast ? "" : named;
    if (!isLast) return undefined;
    return named.length === 1 ? { ended: named.charCodeAt(0) } : { isWrong: true };
  }
}
