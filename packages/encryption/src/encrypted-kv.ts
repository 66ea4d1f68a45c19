/**
 * A `Kv` whose values are encrypted in the store and in the clear here: what the API server works with
 * where there is an encryption configuration. Keys, revisions and leases stay as they are, and so does the
 * order of answers and watches.
 *
 * A value that can't be opened is handed on as it lies, and whoever reads it says that it is unreadable.
 * Where it may be readable later (a plugin answers again, the configuration has changed), the watches that
 * follow the store are told to begin anew.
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
import type { KeyResource, KeyResources } from "./key-resources.ts";
import { isPassing } from "./kms/kms-unreachable.ts";
import { mapAll } from "./map-all.ts";
import { OpenedWatch } from "./opened-watch.ts";
import type { OpenedValue, Transformer } from "./transformer.ts";
import { isEncrypted } from "./transformer.ts";

type Soon<Value> = Value | Promise<Value>;

/** What a configuration comes down to: how the values of a resource are kept; undefined: as they are. */
export interface TransformerFinder {
  find(resource: KeyResource): Transformer | undefined;
}

/** Bound: reasons that are remembered, so that each is logged once. */
const REASONS_MAX = 100;

/** On another `Kv`, which it does not close. */
export class EncryptedKv implements Kv {
  readonly #kv: Kv;
  readonly #resources: Pick<KeyResources, "find">;
  readonly #log: Log;
  #rules: TransformerFinder;
  #transformers = new Map<KeyResource, Transformer | undefined>();
  readonly #watches = new Map<OpenedWatch, { readonly watch: Watch; readonly isFeed: boolean }>();
  readonly #reasons = new Set<string>();
  #hasUnreadable = false;

  constructor(kv: Kv, resources: Pick<KeyResources, "find">, rules: TransformerFinder, log: Log) {
    this.#kv = kv;
    this.#resources = resources;
    this.#rules = rules;
    this.#log = log;
  }

  /** From now on values are written and read by these. */
  replaceRules(rules: TransformerFinder): void {
    this.#rules = rules;
    this.#transformers = new Map();
    this.#reasons.clear();
    this.rereadUnreadable();
  }

  /** What could not be read may be readable now. */
  rereadUnreadable(): void {
    if (!this.#hasUnreadable) return;
    this.#hasUnreadable = false;
    for (const [opened, { watch, isFeed }] of [...this.#watches]) {
      if (!isFeed) continue;
      watch.cancel();
      this.#watches.delete(opened);
      opened.closed(new CodedError("COMPACTED", "values can be read that could not be"));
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
    return (await transformer.open(value, { key: bytes, resource: resource.name })).isStale;
  }

  async range(request: RangeRequest, options?: CallOptions): Promise<RangeResponse> {
    return this.#answer(await this.#kv.range(request, options), (response) => this.#openRange(response));
  }

  async *rangePieces(request: RangeRequest & { readonly revision: Revision }): AsyncGenerator<RangePiece> {
    for await (const piece of this.#kv.rangePieces?.(request) ?? []) {
      yield await this.#answer(piece, (sealed) => this.#openRange(sealed));
    }
  }

  async put(request: PutRequest, options?: CallOptions): Promise<PutResponse> {
    return this.#answer(await this.#kv.put(this.#sealPut(request), options), (response) =>
      this.#openPut(response),
    );
  }

  async deleteRange(request: DeleteRangeRequest, options?: CallOptions): Promise<DeleteRangeResponse> {
    return this.#answer(await this.#kv.deleteRange(request, options), (response) =>
      this.#openDeleted(response),
    );
  }

  async txn(request: TxnRequest, options?: CallOptions): Promise<TxnResponse> {
    return this.#answer(await this.#kv.txn(this.#sealTxn(request), options), (response) =>
      this.#openTxn(response),
    );
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    const opened = new OpenedWatch(sink, (batch) => this.#openBatch(batch));
    const watch = this.#kv.watch(request, {
      batch: (batch) => opened.batch(batch),
      closed: (error) => {
        this.#watches.delete(opened);
        opened.closed(error);
      },
    });
    // Who asks for former states reads a piece of the history, and no more.
    this.#watches.set(opened, { watch, isFeed: request.prevKv !== true });
    return {
      cancel: () => {
        this.#watches.delete(opened);
        opened.end();
        watch.cancel();
      },
      requestProgress: () => watch.requestProgress(),
    };
  }

  async barrier(options?: CallOptions): Promise<Revision> {
    return this.#answer(await this.#kv.barrier(options), (revision) => revision);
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

  /** Opens an answer, and holds it back behind the changes that came before it. */
  async #answer<Response>(
    response: Response,
    open: (response: Response) => Soon<Response>,
  ): Promise<Response> {
    const before: Promise<void>[] = [];
    for (const { waiting } of this.#watches.keys()) if (waiting) before.push(waiting);
    try {
      const opened = await open(response);
      if (before.length > 0) await Promise.all(before);
      return opened;
    } catch (error) {
      throw isPassing(error) ? new CodedError("UNAVAILABLE", messageOf(error), { cause: error }) : error;
    }
  }

  #transformerOf(resource: KeyResource): Transformer | undefined {
    const known = this.#transformers.get(resource);
    if (known !== undefined || this.#transformers.has(resource)) return known;
    const transformer = this.#rules.find(resource);
    this.#transformers.set(resource, transformer);
    return transformer;
  }

  #sealPut(request: PutRequest): PutRequest {
    const { key, value, ignoreValue } = request;
    const resource = ignoreValue ? undefined : this.#resources.find(key);
    const transformer = resource && this.#transformerOf(resource);
    if (!transformer) return request;
    return { ...request, value: transformer.seal(value, { key, resource: resource.name }) };
  }

  #sealTxn(request: TxnRequest): TxnRequest {
    const seal = (op: RequestOp): RequestOp => {
      if (op.op === "put") return { op: "put", request: this.#sealPut(op.request) };
      return op.op === "txn" ? { op: "txn", request: this.#sealTxn(op.request) } : op;
    };
    return { ...request, success: request.success.map(seal), failure: request.failure.map(seal) };
  }

  /** Rejects, or throws, only where it may be readable soon. */
  #open(kv: KeyValue): Soon<KeyValue> {
    const { key, value } = kv;
    if (value.length === 0) return kv;
    const resource = this.#resources.find(key);
    const transformer = resource && this.#transformerOf(resource);
    if (!transformer) {
      if (isEncrypted(value)) this.#hasUnreadable = true;
      return kv;
    }
    const take = (opened: OpenedValue): KeyValue =>
      opened.value === value ? kv : { ...kv, value: opened.value };
    const fail = (error: unknown): KeyValue => {
      this.#hasUnreadable = true;
      if (isPassing(error)) throw error;
      this.#tellOnce(resource.name, messageOf(error));
      return kv;
    };
    try {
      const opened = transformer.open(value, { key, resource: resource.name });
      return opened instanceof Promise ? opened.then(take, fail) : take(opened);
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

  #openRange<Range extends RangeResponse | RangePiece>(response: Range): Soon<Range> {
    return mapAll(
      response.kvs,
      (kv) => this.#open(kv),
      (kvs) => (kvs === response.kvs ? response : { ...response, kvs }),
    );
  }

  #openPut(response: PutResponse): Soon<PutResponse> {
    return mapAll(
      response.prevKv ? [response.prevKv] : [],
      (kv) => this.#open(kv),
      ([prevKv]) => (prevKv === undefined ? response : { ...response, prevKv }),
    );
  }

  #openDeleted(response: DeleteRangeResponse): Soon<DeleteRangeResponse> {
    return mapAll(
      response.prevKvs,
      (kv) => this.#open(kv),
      (prevKvs) => ({ ...response, prevKvs }),
    );
  }

  #openTxn(response: TxnResponse): Soon<TxnResponse> {
    return mapAll(
      response.responses,
      (op) => this.#openOp(op),
      (responses) => ({ ...response, responses }),
    );
  }

  #openOp(op: ResponseOp): Soon<ResponseOp> {
    const whole = (response: unknown): ResponseOp => ({ op: op.op, response }) as ResponseOp;
    const opened =
      op.op === "range"
        ? this.#openRange(op.response)
        : op.op === "put"
          ? this.#openPut(op.response)
          : op.op === "txn"
            ? this.#openTxn(op.response)
            : this.#openDeleted(op.response);
    return opened instanceof Promise ? opened.then(whole) : whole(opened);
  }

  #openBatch(batch: WatchBatch): Soon<WatchBatch> {
    return mapAll(
      batch.changes,
      (change) => this.#openChange(change),
      (changes) => (changes === batch.changes ? batch : { ...batch, changes }),
    );
  }

  /** Never rejects: a change can't be left out. */
  #openChange(change: Change): Soon<Change> {
    const asIs = (kv: KeyValue) => (): KeyValue => kv;
    const open = (kv: KeyValue): Soon<KeyValue> => {
      try {
        const opened = this.#open(kv);
        return opened instanceof Promise ? opened.catch(asIs(kv)) : opened;
      } catch {
        return kv;
      }
    };
    return mapAll(
      change.prevKv ? [change.kv, change.prevKv] : [change.kv],
      open,
      ([kv = change.kv, prevKv]) => {
        if (kv === change.kv && prevKv === change.prevKv) return change;
        return prevKv ? { ...change, kv, prevKv } : { ...change, kv };
      },
    );
  }
}
