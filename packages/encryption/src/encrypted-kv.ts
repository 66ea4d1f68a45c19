/**
 * A `Kv` whose values are encrypted in the store and in the clear here: what the API server works with where
 * there is an encryption configuration. Keys, revisions and leases stay as they are, and so does the order of
 * responses and watches.
 *
 * A value that can't be decrypted is passed on as stored, and its reader reports it as unreadable. When it
 * may have become readable (a KMS plugin has recovered, the configuration has changed), the store's watchers
 * are made to relist.
 */
import { CodedError, type Log, messageOf } from "@quorate/base";
import type {
  CallOptions,
  Change,
  CompactRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  KeyValue,
  Kv,
  KvStatus,
  LeaseGrantRequest,
  LeaseId,
  LeaseStatus,
  PutRequest,
  PutResponse,
  RangePiece,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
  Revision,
  TxnRequest,
  TxnResponse,
  Watch,
  WatchBatch,
  WatchRequest,
  WatchSink,
} from "@quorate/mvcc";
import { DecryptingWatch } from "./decrypting-watch.ts";
import type { KeyResource, KeyResources } from "./key-resources.ts";
import { isTransient } from "./kms/kms-unreachable.ts";
import { mapAll } from "./map-all.ts";
import type { DecryptedValue, Transformer } from "./transformer.ts";
import { isEncrypted } from "./transformer.ts";

type Soon<Value> = Value | Promise<Value>;

/** Finds the transformer of a resource; undefined: its values are stored unencrypted. */
export interface TransformerFinder {
  find(resource: KeyResource): Transformer | undefined;
}

/** Bound: reasons that are remembered, so that each is logged once. */
const REASONS_MAX = 100;

/** Wraps another `Kv`, which it does not close. */
export class EncryptedKv implements Kv {
  readonly #kv: Kv;
  readonly #resources: Pick<KeyResources, "find">;
  readonly #log: Log;
  #rules: TransformerFinder;
  #transformers = new Map<KeyResource, Transformer | undefined>();
  readonly #watches = new Map<DecryptingWatch, { readonly watch: Watch; readonly isFeed: boolean }>();
  readonly #reasons = new Set<string>();
  /** A value was passed on undecrypted since the last relist. */
  #hasUnreadable = false;
  /** No watch was there to be ended: its owner is listing or reconnecting, and holds what it has read. */
  #isRelistDue = false;

  constructor(kv: Kv, resources: Pick<KeyResources, "find">, rules: TransformerFinder, log: Log) {
    this.#kv = kv;
    this.#resources = resources;
    this.#rules = rules;
    this.#log = log;
  }

  /** Replaces the transformers for all later reads and writes. */
  replaceRules(rules: TransformerFinder): void {
    this.#rules = rules;
    this.#transformers = new Map();
    this.#reasons.clear();
    this.rereadUnreadable();
  }

  /** Makes watchers relist, since unreadable values may be readable now. */
  rereadUnreadable(): void {
    if (!this.#hasUnreadable) return;
    this.#hasUnreadable = false;
    this.#relist();
  }

  #relist(): void {
    const feeds = [...this.#watches].filter(([, { isFeed }]) => isFeed);
    this.#isRelistDue = feeds.length === 0;
    for (const [decrypted, { watch }] of feeds) {
      watch.cancel();
      decrypted.closed(new CodedError("COMPACTED", "values can be read that could not be"));
    }
  }

  /** Whether what is stored under a key would be written in another way now. */
  async isStale(key: string): Promise<boolean> {
    const bytes = Buffer.from(key);
    const resource = this.#resources.find(bytes);
    const transformer = resource && this.#transformerOf(resource);
    if (!transformer) return false;
    const { kvs } = await this.#kv.range({ key: bytes });
    const value = kvs[0]?.value;
    if (value === undefined) return false;
    return (await transformer.decrypt(value, { key: bytes, resource: resource.name })).isStale;
  }

  async range(request: RangeRequest, options?: CallOptions): Promise<RangeResponse> {
    return this.#respond(await this.#kv.range(request, options), (response) => this.#decryptRange(response));
  }

  async *rangePieces(request: RangeRequest & { readonly revision: Revision }): AsyncGenerator<RangePiece> {
    for await (const piece of this.#kv.rangePieces?.(request) ?? []) {
      yield await this.#respond(piece, (ciphertext) => this.#decryptRange(ciphertext));
    }
  }

  async put(request: PutRequest, options?: CallOptions): Promise<PutResponse> {
    return this.#respond(await this.#kv.put(this.#encryptPut(request), options), (response) =>
      this.#openPut(response),
    );
  }

  async deleteRange(request: DeleteRangeRequest, options?: CallOptions): Promise<DeleteRangeResponse> {
    return this.#respond(await this.#kv.deleteRange(request, options), (response) =>
      this.#openDeleted(response),
    );
  }

  async txn(request: TxnRequest, options?: CallOptions): Promise<TxnResponse> {
    return this.#respond(await this.#kv.txn(this.#encryptTxn(request), options), (response) =>
      this.#decryptTxn(response),
    );
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    // Safety: responses wait for a watch until its owner has learnt of its end, which may wait for a key.
    const closed = (error: Error | undefined): void => {
      this.#watches.delete(decrypted);
      sink.closed(error);
    };
    const decrypted = new DecryptingWatch({ batch: (batch) => sink.batch(batch), closed }, (batch) =>
      this.#decryptBatch(batch),
    );
    const watch = this.#kv.watch(request, decrypted);
    // A watch that requests previous values reads only a part of the history.
    this.#watches.set(decrypted, { watch, isFeed: request.prevKv !== true });
    // Not at once: the caller does not have its watch yet.
    if (this.#isRelistDue) queueMicrotask(() => this.#isRelistDue && this.#relist());
    return {
      cancel: () => {
        this.#watches.delete(decrypted);
        decrypted.end();
        watch.cancel();
      },
      requestProgress: () => watch.requestProgress(),
      isBehind: () => watch.isBehind(),
    };
  }

  async barrier(options?: CallOptions): Promise<Revision> {
    return this.#respond(await this.#kv.barrier(options), (revision) => revision);
  }

  findLatestRevision(): Revision | undefined {
    return this.#kv.findLatestRevision?.();
  }

  compact(request: CompactRequest, options?: CallOptions): Promise<ResponseHeader> {
    return this.#kv.compact(request, options);
  }

  leaseGrant(request: LeaseGrantRequest, options?: CallOptions): Promise<LeaseStatus> {
    return this.#kv.leaseGrant(request, options);
  }

  leaseRevoke(id: LeaseId, options?: CallOptions): Promise<ResponseHeader> {
    return this.#kv.leaseRevoke(id, options);
  }

  leaseKeepAlive(id: LeaseId, options?: CallOptions): Promise<number> {
    return this.#kv.leaseKeepAlive(id, options);
  }

  leaseTimeToLive(id: LeaseId, withKeys: boolean, options?: CallOptions): Promise<LeaseStatus> {
    return this.#kv.leaseTimeToLive(id, withKeys, options);
  }

  leases(options?: CallOptions): Promise<readonly LeaseId[]> {
    return this.#kv.leases(options);
  }

  status(): Promise<KvStatus> {
    return this.#kv.status();
  }

  async close(): Promise<void> {}

  /** Decrypts a response, and delays it until earlier changes are delivered. */
  async #respond<Response>(
    response: Response,
    decrypt: (response: Response) => Soon<Response>,
  ): Promise<Response> {
    const before: Promise<void>[] = [];
    for (const { waiting } of this.#watches.keys()) if (waiting) before.push(waiting);
    try {
      const decrypted = await decrypt(response);
      if (before.length > 0) await Promise.all(before);
      return decrypted;
    } catch (error) {
      throw isTransient(error) ? new CodedError("UNAVAILABLE", messageOf(error), { cause: error }) : error;
    }
  }

  #transformerOf(resource: KeyResource): Transformer | undefined {
    const known = this.#transformers.get(resource);
    if (known !== undefined || this.#transformers.has(resource)) return known;
    const transformer = this.#rules.find(resource);
    this.#transformers.set(resource, transformer);
    return transformer;
  }

  #encryptPut(request: PutRequest): PutRequest {
    const { key, value, ignoreValue } = request;
    const resource = ignoreValue ? undefined : this.#resources.find(key);
    const transformer = resource && this.#transformerOf(resource);
    if (!transformer) return request;
    return { ...request, value: transformer.encrypt(value, { key, resource: resource.name }) };
  }

  #encryptTxn(request: TxnRequest): TxnRequest {
    const encrypt = (op: RequestOp): RequestOp => {
      if (op.op === "put") return { op: "put", request: this.#encryptPut(op.request) };
      return op.op === "txn" ? { op: "txn", request: this.#encryptTxn(op.request) } : op;
    };
    return { ...request, success: request.success.map(encrypt), failure: request.failure.map(encrypt) };
  }

  /** Rejects or throws only for a transient failure, and only if `mayReject`. */
  #decrypt(kv: KeyValue, mayReject = true): Soon<KeyValue> {
    const { key, value } = kv;
    if (value.length === 0) return kv;
    const resource = this.#resources.find(key);
    const transformer = resource && this.#transformerOf(resource);
    if (!transformer) {
      if (isEncrypted(value)) this.#hasUnreadable = true;
      return kv;
    }
    const take = (decrypted: DecryptedValue): KeyValue =>
      decrypted.value === value ? kv : { ...kv, value: decrypted.value };
    const fail = (error: unknown): KeyValue => {
      if (mayReject && isTransient(error)) throw error;
      this.#hasUnreadable = true;
      this.#tellOnce(resource.name, messageOf(error));
      return kv;
    };
    try {
      const decrypted = transformer.decrypt(value, { key, resource: resource.name });
      return decrypted instanceof Promise ? decrypted.then(take, fail) : take(decrypted);
    } catch (error) {
      return fail(error);
    }
  }

  #tellOnce(resource: string, why: string): void {
    const reason = `${resource}: ${why}`;
    if (this.#reasons.has(reason) || this.#reasons.size >= REASONS_MAX) return;
    this.#reasons.add(reason);
    this.#log("error", "failed to decrypt data", { resource, why });
  }

  #decryptRange<Range extends RangeResponse | RangePiece>(response: Range): Soon<Range> {
    return mapAll(
      response.kvs,
      (kv) => this.#decrypt(kv),
      (kvs) => (kvs === response.kvs ? response : { ...response, kvs }),
    );
  }

  #openPut(response: PutResponse): Soon<PutResponse> {
    return mapAll(
      response.prevKv ? [response.prevKv] : [],
      (kv) => this.#decrypt(kv),
      ([prevKv]) => (prevKv === undefined ? response : { ...response, prevKv }),
    );
  }

  #openDeleted(response: DeleteRangeResponse): Soon<DeleteRangeResponse> {
    return mapAll(
      response.prevKvs,
      (kv) => this.#decrypt(kv),
      (prevKvs) => ({ ...response, prevKvs }),
    );
  }

  #decryptTxn(response: TxnResponse): Soon<TxnResponse> {
    return mapAll(
      response.responses,
      (op) => this.#openOp(op),
      (responses) => ({ ...response, responses }),
    );
  }

  #openOp(op: ResponseOp): Soon<ResponseOp> {
    const whole = (response: unknown): ResponseOp => ({ op: op.op, response }) as ResponseOp;
    const decrypted =
      op.op === "range"
        ? this.#decryptRange(op.response)
        : op.op === "put"
          ? this.#openPut(op.response)
          : op.op === "txn"
            ? this.#decryptTxn(op.response)
            : this.#openDeleted(op.response);
    return decrypted instanceof Promise ? decrypted.then(whole) : whole(decrypted);
  }

  #decryptBatch(batch: WatchBatch): Soon<WatchBatch> {
    return mapAll(
      batch.changes,
      (change) => this.#decryptChange(change),
      (changes) => (changes === batch.changes ? batch : { ...batch, changes }),
    );
  }

  /** Never rejects: a change can't be left out. */
  #decryptChange(change: Change): Soon<Change> {
    return mapAll(
      change.prevKv ? [change.kv, change.prevKv] : [change.kv],
      (kv) => this.#decrypt(kv, false),
      ([kv = change.kv, prevKv]) => {
        if (kv === change.kv && prevKv === change.prevKv) return change;
        return prevKv ? { ...change, kv, prevKv } : { ...change, kv };
      },
    );
  }
}
