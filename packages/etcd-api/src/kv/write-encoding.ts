/**
 * The bytes of the response to a txn or a delete, which may hold large lists of keys. These are encoded as
 * the store reads them, and are put in their places afterwards without being copied.
 */
import type { Steps } from "@quorate/base";
import type { KvTaker, ResponseOp } from "@quorate/mvcc";
import { inTurns } from "../rpc/in-turns.ts";
import { asField, MESSAGE_BYTES_MAX, MessageBuilder, responseTooLarge } from "../rpc/message-builder.ts";
import { MessageParts } from "../rpc/message-parts.ts";
import { checkNotCancelled, type RpcCall } from "../rpc/rpc-call.ts";
import { DELETE, encodeAnswer, encodeWithoutOps, OPERATION, RANGE, TXN } from "./kv-encoding.ts";
import { keysInto } from "./range-encoding.ts";

/** Bound: previous values of puts that are encoded in one piece. */
const PREVIOUS_BYTES_MAX = 4 * 2 ** 20;

/** The response to one call. */
export class WriteEncoding {
  readonly #call: RpcCall;
  /** The lists that are read, and the one that is being read. */
  #taken: Map<ResponseOp["response"], MessageParts> | undefined;
  #open: { readonly of: ResponseOp; readonly keys: MessageBuilder } | undefined;
  #takenBytes = 0;

  constructor(call: RpcCall) {
    this.#call = call;
  }

  /**
   * Passed in the call's options. Throws CANCELLED, or RESOURCE_EXHAUSTED for more than fits in a message.
   */
  readonly takeKvs: KvTaker = (of) => {
    this.#closeList();
    const keys: MessageBuilder = new MessageBuilder(() => {
      checkNotCancelled(this.#call);
      if (this.#takenBytes + keys.length > MESSAGE_BYTES_MAX) throw responseTooLarge();
    });
    this.#open = { of, keys };
    return keysInto(keys, of.op === "range" ? RANGE.kvs : DELETE.prevKvs);
  };

  encode(answer: ResponseOp): Buffer | Promise<MessageParts> {
    this.#closeList();
    if (!this.#taken && previousBytes(answer) <= PREVIOUS_BYTES_MAX) return encodeAnswer(answer);
    return inTurns(this.#partsOf(answer, true));
  }

  #closeList(): void {
    if (!this.#open) return;
    const parts = this.#open.keys.finishInParts();
    this.#taken ??= new Map();
    this.#taken.set(this.#open.of.response, parts);
    this.#takenBytes += parts.length;
    this.#open = undefined;
  }

  *#partsOf(answer: ResponseOp, isOutermost: boolean): Steps<MessageParts> {
    const parts = [[encodeWithoutOps(answer, isOutermost)], this.#taken?.get(answer.response)?.parts ?? []];
    for (const op of answer.op === "txn" ? answer.response.responses : []) {
      parts.push(asField(TXN.responses, asField(OPERATION[op.op], yield* this.#partsOf(op, false))).parts);
      yield;
    }
    const message = new MessageParts(parts.flat(), true);
    if (message.length > MESSAGE_BYTES_MAX) throw responseTooLarge();
    return message;
  }
}

function previousBytes(answer: ResponseOp): number {
  if (answer.op === "put") return answer.response.prevKv?.value.length ?? 0;
  let bytes = 0;
  if (answer.op === "txn") for (const op of answer.response.responses) bytes += previousBytes(op);
  return bytes;
}
