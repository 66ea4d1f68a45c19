/**
 * Builds a possibly large message field by field in pooled blocks: it creates little garbage and is never
 * copied as a whole. Several may be in progress at once.
 */
import { ProtoWriter } from "@quorate/base";
import { BLOCK_BYTES_MAX, takeBlock } from "@quorate/http2";
import { MessageParts } from "./message-parts.ts";
import { GRPC, RpcError } from "./rpc-error.ts";

/** Bound: the largest message that is sent, as in etcd. */
export const MESSAGE_BYTES_MAX = 2 ** 31 - 1;
/** Bound: what the numbers, tags and lengths of one item take. */
const ITEM_OVERHEAD_BYTES = 64;

const scratch = new ProtoWriter();
/** The writer of the last message that was finished. */
let spare: ProtoWriter | undefined;

/** The error for a response beyond the limit. */
export function responseTooLarge(): RpcError {
  const text = `the response is larger than ${MESSAGE_BYTES_MAX} bytes: request fewer keys at a time`;
  return new RpcError(GRPC.RESOURCE_EXHAUSTED, text);
}

/** One message. */
export class MessageBuilder {
  readonly #writer = spare ?? new ProtoWriter();
  readonly #parts: Buffer[] = [];
  readonly #grown: (() => void) | undefined;
  #partBytes = 0;

  /** `grown` is called for each block that is full, and may throw. */
  constructor(grown?: () => void) {
    spare = undefined;
    this.#grown = grown;
  }

  get length(): number {
    return this.#partBytes + this.#writer.length;
  }

  /** The writer, for one item of about this many bytes. Throws RESOURCE_EXHAUSTED beyond the limit. */
  item(bytes = 0): ProtoWriter {
    if (this.#writer.length + bytes + ITEM_OVERHEAD_BYTES > BLOCK_BYTES_MAX) {
      this.#cut();
      if (this.#partBytes + bytes > MESSAGE_BYTES_MAX) throw responseTooLarge();
      this.#grown?.();
    }
    return this.#writer;
  }

  #cut(): void {
    const writer = this.#writer;
    const { length } = writer;
    if (length === 0) return;
    this.#partBytes += length;
    if (length > BLOCK_BYTES_MAX) {
      this.#parts.push(writer.take());
      return;
    }
    const part = takeBlock(length).subarray(0, length);
    part.set(writer.view);
    writer.clear();
    this.#parts.push(part);
  }

  /** The message; the builder is not used again. */
  finish(): Buffer | MessageParts {
    const message = this.#parts.length === 0 ? this.#writer.take() : this.finishInParts();
    spare = this.#writer;
    return message;
  }

  finishInParts(): MessageParts {
    this.#cut();
    spare = this.#writer;
    if (this.#partBytes > MESSAGE_BYTES_MAX) throw responseTooLarge();
    return new MessageParts(this.#parts, true);
  }
}

/** The parts as one field of another message. */
export function asField(tag: number, { parts, length }: MessageParts): MessageParts {
  const head = scratch.clear();
  head.number(tag);
  head.number(length);
  return new MessageParts([head.take(), ...parts], true);
}
