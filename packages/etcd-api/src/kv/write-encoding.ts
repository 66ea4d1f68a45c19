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
import { DELETE, encodeKvResponse, encodeWithoutOps, OPERATION, RANGE, TXN } from "./kv-encoding.ts";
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

  encode(result: ResponseOp): Buffer | Promise<MessageParts> {
    this.#closeList();
    if (!this.#taken && previousBytes(result) <= PREVIOUS_BYTES_MAX) return encodeKvResponse(result);
    return inTurns(this.#partsOf(result, true));
  }

  #closeList(): void {
    if (!this.#open) return;
    const parts = this.#open.keys.finishInParts();
    this.#taken ??= new Map();
    this.#taken.set(this.#open.of.response, parts);
    this.#takenBytes += parts.length;
    this.#open = undefined;
  }

  *#partsOf(result: ResponseOp, isOutermost: boolean): Steps<MessageParts> {
    const parts = [[encodeWithoutOps(result, isOutermost)], this.#taken?.get(result.response)?.parts ?? []];
    for (const op of result.op === "txn" ? result.response.responses : []) {
      parts.push(asField(TXN.responses, asField(OPERATION[op.op], yield* this.#partsOf(op, false))).parts);
      yield;
    }
    const message = new MessageParts(parts.flat(), true);
    if (message.length > MESSAGE_BYTES_MAX) throw responseTooLarge();
    return message;
  }
}

function previousBytes(result: ResponseOp): number {
  if (result.op === "put") return result.response.prevKv?.value.length ?? 0;
  let bytes = 0;
  if (result.op === "txn") for (const op of result.response.responses) bytes += previousBytes(op);
  return bytes;
}
