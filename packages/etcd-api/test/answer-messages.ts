/** Responses of the Kv port as messages of the generated table: what the encodings are held against. */
import type {
  Change,
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  ResponseOp,
  TxnResponse,
} from "@quorate/mvcc";
import type { Partially } from "../src/codec/message-codec.ts";
import type * as pb from "../src/generated/etcd-types.ts";
import { kvMessage } from "../src/kv/kv-messages.ts";

const EVENT = { put: 0, delete: 1 } as const;

/** A change, as the event of a watch. */
export function eventMessage(change: Change): Partially<pb.Event> {
  const { type, kv, prevKv } = change;
  return { type: EVENT[type], kv: kvMessage(kv), ...(prevKv ? { prev_kv: kvMessage(prevKv) } : {}) };
}

type Header = Partially<pb.ResponseHeader>;

/** The answer to a range. */
export function rangeMessage(response: RangeResponse, header: Header): Partially<pb.RangeResponse> {
  const { more, count } = response;
  return { header, kvs: response.kvs.map(kvMessage), more, count };
}

/** The answer to a put. */
function putMessage(response: PutResponse, header: Header): Partially<pb.PutResponse> {
  return { header, ...(response.prevKv ? { prev_kv: kvMessage(response.prevKv) } : {}) };
}

/** The answer to a delete. */
function deleteRangeMessage(
  response: DeleteRangeResponse,
  header: Header,
): Partially<pb.DeleteRangeResponse> {
  return { header, deleted: response.deleted, prev_kvs: response.prevKvs.map(kvMessage) };
}

/** The answer to a txn, those of its operations in it. */
export function txnMessage(response: TxnResponse, header: Header): Partially<pb.TxnResponse> {
  return { header, succeeded: response.succeeded, responses: response.responses.map(responseOp) };
}

/** As etcd: the header of an answer within a txn holds the revision only, that of a nested txn nothing. */
function responseOp(op: ResponseOp): Partially<pb.ResponseOp> {
  const header = { revision: op.response.header.revision };
  switch (op.op) {
    case "range":
      return { response_range: rangeMessage(op.response, header) };
    case "put":
      return { response_put: putMessage(op.response, header) };
    case "delete-range":
      return { response_delete_range: deleteRangeMessage(op.response, header) };
    case "txn":
      return { response_txn: txnMessage(op.response, {}) };
  }
}
