/**
 * Encodes the KV service's responses directly from those of the Kv port, since this is the hot path. A test
 * compares the bytes with the generated codec's.
 */

import { ProtoWriter, writeKeyValueFields } from "@quorate/base";
import type {
  DeleteRangeResponse,
  KeyValue,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  ResponseOp,
  TxnResponse,
} from "@quorate/mvcc";

/** Protobuf tags: field number and wire type. */
const HEADER = { itself: 0x0a, cluster: 0x08, member: 0x10, revision: 0x18, term: 0x20 } as const;
/** Of a RangeResponse. */
export const RANGE = { kvs: 0x12, more: 0x18, count: 0x20 } as const;
const PUT = { prevKv: 0x12 } as const;
/** Of a DeleteRangeResponse. */
export const DELETE = { deleted: 0x10, prevKvs: 0x1a } as const;
/** Of a TxnResponse. */
export const TXN = { succeeded: 0x10, responses: 0x1a } as const;
/** Of a ResponseOp. */
export const OPERATION = { range: 0x0a, put: 0x12, "delete-range": 0x1a, txn: 0x22 } as const;

const scratch = new ProtoWriter();

/** Encodes the response to a put, delete, txn or range. */
export function encodeKvResponse(result: ResponseOp): Buffer {
  writeHeader(scratch.clear(), result.response.header);
  writeKvResponse(scratch, result);
  return scratch.take();
}

/** As `encodeKvResponse`, also of one within a txn, but without the responses of a txn. */
export function encodeWithoutOps(result: ResponseOp, isOutermost: boolean): Buffer {
  if (isOutermost) writeHeader(scratch.clear(), result.response.header);
  else writeInnerHeader(scratch.clear(), result);
  if (result.op === "txn") writeTxn(scratch, { ...result.response, responses: [] });
  else writeKvResponse(scratch, result);
  return scratch.take();
}

/** The first field of every response. */
export function writeHeader(w: ProtoWriter, header: ResponseHeader): void {
  const start = w.begin(HEADER.itself);
  w.idField(HEADER.cluster, header.clusterId);
  w.idField(HEADER.member, header.memberId);
  w.numberField(HEADER.revision, header.revision);
  w.numberField(HEADER.term, header.raftTerm);
  w.end(start);
}

/** A key with its value, as a field with that tag; without one, as one of a range's. */
export function writeKeyValue(w: ProtoWriter, kv: KeyValue, tag: number = RANGE.kvs): void {
  const start = w.begin(tag);
  writeKeyValueFields(w, kv);
  w.end(start);
}

/** What follows the header of a range response. */
export function writeRange(w: ProtoWriter, { kvs, more, count }: Omit<RangeResponse, "header">): void {
  for (const kv of kvs) writeKeyValue(w, kv);
  w.numberField(RANGE.more, more ? 1 : 0);
  w.numberField(RANGE.count, count);
}

function writeKvResponse(w: ProtoWriter, { op, response }: ResponseOp): void {
  if (op === "put") writePut(w, response);
  else if (op === "txn") writeTxn(w, response);
  else if (op === "range") writeRange(w, response);
  else writeDelete(w, response);
}

function writePut(w: ProtoWriter, { prevKv }: PutResponse): void {
  if (prevKv) writeKeyValue(w, prevKv, PUT.prevKv);
}

function writeDelete(w: ProtoWriter, { deleted, prevKvs }: DeleteRangeResponse): void {
  w.numberField(DELETE.deleted, deleted);
  for (const kv of prevKvs) writeKeyValue(w, kv, DELETE.prevKvs);
}

function writeTxn(w: ProtoWriter, { succeeded, responses }: TxnResponse): void {
  w.numberField(TXN.succeeded, succeeded ? 1 : 0);
  for (const result of responses) {
    const item = w.begin(TXN.responses);
    const operation = w.begin(OPERATION[result.op]);
    writeInnerHeader(w, result);
    writeKvResponse(w, result);
    w.end(operation);
    w.end(item);
  }
}

/** As in etcd, a response's header within a txn holds only the revision; a nested txn's is empty. */
function writeInnerHeader(w: ProtoWriter, result: ResponseOp): void {
  const header = w.begin(HEADER.itself);
  if (result.op !== "txn") w.numberField(HEADER.revision, result.response.header.revision);
  w.end(header);
}
