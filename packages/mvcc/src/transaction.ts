/**
 * One command that writes keys, at one new revision. The path through nested txns and every possible error
 * are determined from the state before; after that nothing fails. Writes within it see each other in their
 * order. Compares and deletes of ranges run in steps; reads beyond one step are deferred.
 */

import type { Steps } from "@quorate/base";
import { textOf, textRange } from "./byte-text.ts";
import { compareKey, compareRange } from "./compare-keys.ts";
import type { DeferredRead } from "./deferred-reads.ts";
import { ALL_SUBS, type KeyHistory } from "./key-history.ts";
import type {
  DeleteRangeRequest,
  KeyValue,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from "./kv.ts";
import { kvError } from "./kv-error.ts";
import { checkRangeRevision, RangeReader } from "./range-reader.ts";
import type { RevisionWriter } from "./revision-writer.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";
import type { StoreState } from "./store-state.ts";

interface Path {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  readonly nested: readonly (Path | undefined)[];
}

/** A put, a delete or a txn; the store commits its writer afterwards. */
export class Transaction {
  /** Reads whose responses lack their keys. */
  readonly deferred: DeferredRead[] = [];
  readonly #store: StoreState;
  readonly #writer: RevisionWriter;
  readonly #budget: StepBudget;
  /** What its reads may cost together before they are deferred; undefined if nobody wants them. */
  readonly #reads: StepBudget | undefined;

  /** Without `isAwaited` nothing is read that only the response would hold. */
  constructor(store: StoreState, writer: RevisionWriter, isAwaited: boolean) {
    this.#store = store;
    this.#writer = writer;
    this.#budget = store.newBudget();
    this.#reads = isAwaited ? store.newBudget() : undefined;
  }

  put(request: PutRequest): PutResponse {
    this.#checkPut(request);
    return this.#put(request);
  }

  *run(
    command: Extract<RequestOp, { op: "delete-range" | "txn" }>,
  ): Steps<Exclude<ResponseOp, { op: "range" }>> {
    if (command.op === "delete-range") return yield* this.#deleteRange(command.request);
    const path = yield* this.#pathOf(command.request);
    this.#checkPath(path);
    return { op: "txn", response: yield* this.#follow(path) };
  }

  /** The revision that reads within it see, and the response's header reports. */
  #header(): ResponseHeader {
    return this.#store.header(this.#writer.size > 0 ? this.#writer.main : this.#store.revision);
  }

  *#pathOf(request: TxnRequest): Steps<Path> {
    const budget = this.#budget;
    let succeeded = true;
    for (const compare of request.compare) {
      succeeded = compare.rangeEnd?.length
        ? yield* compareRange(this.#store, compare, textRange(compare.key, compare.rangeEnd), budget)
        : compareKey(this.#store, compare, this.#findLive(compare.key), budget);
      if (budget.endsStep(RECORD_COST)) yield;
      if (!succeeded) break;
    }
    const ops = succeeded ? request.success : request.failure;
    const nested: (Path | undefined)[] = [];
    for (const op of ops) nested.push(op.op === "txn" ? yield* this.#pathOf(op.request) : undefined);
    return { succeeded, ops, nested };
  }

  #checkPath(path: Path): void {
    for (const [at, op] of path.ops.entries()) {
      if (op.op === "put") this.#checkPut(op.request);
      else if (op.op === "range") checkRangeRevision(this.#store, op.request);
      else if (op.op === "txn") this.#checkPath(path.nested[at]!);
    }
  }

  #checkPut(request: PutRequest): void {
    const lease = request.lease ?? 0n;
    if (lease !== 0n && !this.#store.leases.find(lease)) throw kvError("LEASE_NOT_FOUND");
    if ((request.ignoreValue || request.ignoreLease) && !this.#findLive(request.key)) {
      throw kvError("KEY_NOT_FOUND");
    }
    if (this.#store.isOutOfSpace && !request.ignoreValue) {
      this.#checkGrowth(request, this.#findLive(request.key));
    }
  }

  #findLive(key: Uint8Array): KeyHistory | undefined {
    const history = this.#store.index.find(textOf(key));
    return history?.isLive ? history : undefined;
  }

  /** Deviation: etcd rejects every put when it is out of space; we admit those that do not grow a value. */
  #checkGrowth(request: PutRequest, history: KeyHistory | undefined): void {
    const held = history ? this.#current(history).value.length : -1;
    if (request.value.length > held) throw kvError("NO_SPACE");
  }

  *#follow(path: Path): Steps<TxnResponse> {
    const responses: ResponseOp[] = [];
    for (let at = 0; at < path.ops.length; at++) {
      const op = path.ops[at]!;
      if (op.op === "put") responses.push({ op: "put", response: this.#put(op.request) });
      else if (op.op === "range") responses.push(this.#range(op.request));
      else if (op.op === "delete-range") responses.push(yield* this.#deleteRange(op.request));
      else responses.push({ op: "txn", response: yield* this.#follow(path.nested[at]!) });
      if (this.#budget.endsStep(RECORD_COST)) yield;
    }
    return { header: this.#header(), succeeded: path.succeeded, responses };
  }

  #put(request: PutRequest): PutResponse {
    const { main } = this.#writer;
    const history = this.#store.index.ensure(textOf(request.key));
    const exists = history.isLive;
    const wantsPrevious = request.ignoreValue || (request.prevKv && this.#reads);
    const previous = exists && wantsPrevious ? this.#current(history) : undefined;
    this.#writer.put(history, {
      key: request.key,
      value: request.ignoreValue && previous ? previous.value : request.value,
      createRevision: exists ? history.createRevision : main,
      modRevision: main,
      version: exists ? history.version + 1 : 1,
      lease: request.ignoreLease ? history.lease : (request.lease ?? 0n),
    });
    const header = this.#header();
    return request.prevKv && previous ? { header, prevKv: previous } : { header };
  }

  #range(request: RangeRequest): ResponseOp {
    const header = this.#header();
    const found = this.#readNow(request, header);
    const into = { op: "range", response: found ?? { header, kvs: [], more: false, count: 0 } } as const;
    if (!found && this.#reads) this.deferred.push({ request, header, subEnd: this.#subEnd, into });
    return into;
  }

  *#deleteRange({ key, rangeEnd, prevKv }: DeleteRangeRequest): Steps<ResponseOp & { op: "delete-range" }> {
    const before = prevKv
      ? { request: { key, rangeEnd }, header: this.#header(), subEnd: this.#subEnd }
      : undefined;
    const found = before && this.#readNow(before.request, before.header);
    const deleted = yield* this.#writer.deleteRange(textRange(key, rangeEnd), this.#budget);
    const response = { header: this.#header(), deleted, prevKvs: found?.kvs ?? [] };
    const into = { op: "delete-range", response } as const;
    if (before && !found && this.#reads) this.deferred.push({ ...before, into });
    return into;
  }

  /** How much of the header's revision a read sees now. */
  get #subEnd(): number {
    return this.#writer.size || ALL_SUBS;
  }

  /** Undefined if nobody wants the range, or where it is to be deferred. */
  #readNow(request: RangeRequest, header: ResponseHeader): RangeResponse | undefined {
    const budget = this.#reads;
    if (!budget || budget.isSpent || this.deferred.length > 0) return undefined;
    const reader = new RangeReader(this.#store, request, { header, budget });
    return reader.readSingle() ?? (reader.read().next().value as RangeResponse | undefined);
  }

  #current(history: KeyHistory): KeyValue {
    const kv = this.#store.records.read(history.newestMain, history.newestSub);
    this.#budget.spend(bytesCost(kv.value.length));
    return kv;
  }
}
