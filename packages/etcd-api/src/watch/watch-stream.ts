/**
 * The watches of one stream. Batches of a round go out together, one message a watch; the bytes of a batch
 * are made once for all watches that share it. Safety: a watch's `created` goes out before its first event,
 * events keep the order of revisions, and a revision is not split unless the client allows fragments.
 *
 * Bound: at most PENDING_BYTES_MAX are queued for a slow client; beyond that the watch is suspended, and
 * resumes from the history once the client has caught up. They wait as shared batches; messages and reads
 * of the history are copies for one client, and are made only as it reads.
 */

import type { Kv, ResponseHeader, Watch, WatchBatch, WatchRequest } from "@quorate/mvcc";
import type { AccessCheck } from "../auth/access-check.ts";
import { isEmptyRange } from "../auth/empty-ranges.ts";
import type { Partially } from "../codec/message-codec.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { headerMessage } from "../kv/kv-messages.ts";
import { secondsSince } from "../monitoring/durations.ts";
import type { ServiceTimes } from "../monitoring/service-times.ts";
import { MESSAGE_BYTES_MAX, responseTooLarge } from "../rpc/message-builder.ts";
import type { MessageParts } from "../rpc/message-parts.ts";
import type { MessageStream, RpcCall } from "../rpc/rpc-call.ts";
import { findRpcError, GRPC, GRPC_NAMES, type RpcError, rpcErrorOf } from "../rpc/rpc-error.ts";
import type { FanOutPace } from "./fan-out-pace.ts";
import {
  type EarlierEvents,
  type EncodedBatch,
  encodeBatch,
  joined,
  sizeOf,
  splitEvents,
  watchBytes,
} from "./watch-encoding.ts";

/** A stream's size limits, and its metrics. */
export interface WatchStreamOptions {
  /** A message of a watch with `fragment` is split where it would be larger. */
  readonly fragmentBytes: number;
  readonly times: ServiceTimes;
  readonly pace: FanOutPace;
}

/** Bound: encoded events that wait for the client. */
const PENDING_BYTES_MAX = 8 * 2 ** 20;
/** Bound: encoded events that wait for the next round. */
const ROUND_BYTES_MAX = 2 * 2 ** 20;
/** Several revisions go in one message up to this size. */
const MESSAGE_BYTES = 512 * 2 ** 10;
/** Bound: encoded events that a watch reads from the history before it waits for them to be sent. */
const READ_AHEAD_BYTES = 512 * 2 ** 10;
/** Bound: watches of one stream. */
const WATCHES_MAX = 100_000;
/** One in so many event messages is timed, and weighted accordingly. */
const TIMED_EVERY = 64;

const FILTER = { NOPUT: 0, NODELETE: 1 } as const;
/** The ID that means "no watch" to etcd's clients. */
const INVALID_WATCH_ID = -1;
const FIRST_KEY = Buffer.from([0]);

interface StreamWatch {
  readonly id: number;
  readonly request: WatchRequest;
  /** Throws once the caller may no longer read the range. */
  readonly checkPermitted: () => void;
  readonly fragment: boolean;
  watch: Watch | undefined;
  pending: EncodedBatch[];
  /** Safety: nothing of a large revision is sent before all of it has come. */
  earlier: EarlierEvents | undefined;
  /** The first revision that is neither sent nor pending: where the watch starts again. */
  next: number;
  /** The revision that the client asked to start at; 0 for "now". */
  readonly startRevision: number;
  /** The store's revision when the watch last started, and the bytes of the events before it so far. */
  historyEnd: number;
  historyBytes: number;
}

/** One stream's watches. */
export class WatchStream {
  readonly #backend: EtcdBackend;
  readonly #kv: Kv;
  readonly #access: AccessCheck;
  readonly #stream: MessageStream<pb.WatchRequest, Partially<pb.WatchResponse>>;
  readonly #call: RpcCall;
  readonly #options: WatchStreamOptions;
  readonly #watches = new Map<number, StreamWatch>();
  readonly #dirty = new Set<StreamWatch>();
  /** Suspended or interrupted watches, which resume once the client has caught up. */
  readonly #resting = new Set<StreamWatch>();
  /** Watches whose progress a manual request waits for. */
  readonly #progressAwaited = new Set<StreamWatch>();
  #nextId = 0;
  #pendingBytes = 0;
  #flushing = false;
  #blocked = false;
  #closed = false;
  #progressAsked = false;

  constructor(
    backend: EtcdBackend,
    access: AccessCheck,
    stream: MessageStream<pb.WatchRequest, Partially<pb.WatchResponse>>,
    call: RpcCall,
    options: WatchStreamOptions,
  ) {
    this.#backend = backend;
    this.#kv = backend.kv;
    this.#access = access;
    this.#stream = stream;
    this.#call = call;
    this.#options = options;
  }

  get size(): number {
    return this.#watches.size;
  }

  /** Events that wait for the client. */
  get pendingEvents(): number {
    let events = 0;
    for (const { pending } of this.#dirty) for (const { batch } of pending) events += batch.changes.length;
    return events;
  }

  /** Creates a watch, or responds with a `cancel_reason`. */
  create(message: pb.WatchCreateRequest): void {
    if (message.start_revision < 0) {
      this.#refuse(findRpcError("COMPACTED")!.details);
      return;
    }
    const request = requestOf(message);
    let checkPermitted: () => void;
    try {
      checkPermitted = this.#access.authorizeStream(this.#call, request.key, request.rangeEnd);
    } catch (error) {
      this.#refuse(authCancelReason(rpcErrorOf(error)));
      return;
    }
    const refusal = this.#refusalOf(message);
    if (refusal !== undefined) {
      this.#refuse(refusal);
      return;
    }
    const id = message.watch_id !== 0 ? message.watch_id : this.#chooseId();
    const watch: StreamWatch = {
      id,
      request,
      checkPermitted,
      fragment: message.fragment,
      watch: undefined,
      pending: [],
      earlier: undefined,
      next: message.start_revision || this.#backend.store().revision + 1,
      startRevision: message.start_revision,
      historyEnd: 0,
      historyBytes: 0,
    };
    this.#watches.set(id, watch);
    this.#control({ watch_id: id, created: true });
    this.#start(watch);
  }

  cancel(id: number): void {
    const watch = this.#watches.get(id);
    if (!watch) return;
    this.#drop(watch);
    this.#control({ watch_id: id, canceled: true });
    this.#checkProgress();
  }

  /**
   * Handles a progress request: responds, without a watch ID, with the revision that all watches of the
   * stream have reached. As in etcd, there is no response while a watch starts at a future revision.
   */
  requestProgress(): void {
    if (this.#watches.size === 0 || this.#hasFutureWatch()) return;
    this.#progressAsked = true;
    for (const watch of this.#watches.values()) {
      this.#progressAwaited.add(watch);
      watch.watch?.requestProgress();
    }
  }

  /** Ends all watches; nothing is sent any more. */
  close(): void {
    this.#closed = true;
    for (const watch of this.#watches.values()) watch.watch?.cancel();
    this.#watches.clear();
    this.#dirty.clear();
  }

  #refusalOf(message: pb.WatchCreateRequest): string | undefined {
    if (isEmptyRange(message.key, message.range_end)) return "mvcc: watcher range is empty";
    // Deviation: a larger ID is not decoded exactly, so its client would not recognize the responses.
    if (Math.abs(message.watch_id) >= Number.MAX_SAFE_INTEGER) {
      return `the magnitude of a watch ID must be below ${Number.MAX_SAFE_INTEGER}`;
    }
    if (message.watch_id !== 0 && this.#watches.has(message.watch_id)) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    if (this.#watches.size >= WATCHES_MAX) return findRpcError("TOO_MANY_REQUESTS")!.details;
    return undefined;
  }

  #refuse(reason: string): void {
    this.#control({ watch_id: INVALID_WATCH_ID, created: true, canceled: true, cancel_reason: reason });
  }

  #chooseId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #start(watch: StreamWatch): void {
    this.#resting.delete(watch);
    watch.earlier = undefined;
    watch.historyEnd = this.#backend.store().revision;
    watch.historyBytes = 0;
    const request = { ...watch.request, startRevision: watch.next };
    watch.watch = this.#kv.watch(request, {
      batch: (batch) => this.#batch(watch, batch),
      part: (part) => this.#part(watch, part),
      closed: (error) => this.#ended(watch, error),
    });
    if (this.#progressAwaited.has(watch)) watch.watch.requestProgress();
  }

  #part(watch: StreamWatch, part: WatchBatch): void {
    watch.earlier ??= { parts: [], count: 0, bytes: 0 };
    const { earlier } = watch;
    const { fragmentBytes } = this.#options;
    for (const events of watch.fragment ? splitEvents(part, fragmentBytes) : [encodeBatch(part).events]) {
      earlier.parts.push(events);
      earlier.bytes += events.length;
    }
    earlier.count += part.changes.length;
    if (!watch.fragment && earlier.bytes > MESSAGE_BYTES_MAX) this.#ended(watch, responseTooLarge());
  }

  #batch(watch: StreamWatch, batch: WatchBatch): void {
    if (this.#closed || this.#watches.get(watch.id) !== watch) return;
    try {
      watch.checkPermitted();
    } catch (error) {
      // Deviation: etcd checks only when a watch is created, also if that member lags behind the change.
      this.#ended(watch, rpcErrorOf(error));
      return;
    }
    const { earlier } = watch;
    const encoded = earlier ? { ...encodeBatch(batch), earlier } : encodeBatch(batch);
    watch.earlier = undefined;
    if (watch.pending.push(encoded) === 1) {
      this.#dirty.add(watch);
      this.#options.pace.add(this.#flushInRound);
    }
    watch.next = Math.max(watch.next, batch.revision + 1);
    this.#pendingBytes += sizeOf(encoded);
    if (batch.revision < watch.historyEnd) watch.historyBytes += sizeOf(encoded);
    if (this.#pendingBytes > PENDING_BYTES_MAX && this.#blocked) this.#letGo(watch);
    else if (watch.historyBytes > READ_AHEAD_BYTES) this.#rest(watch);
    // Compat: kube-apiserver's consistent lists wait for progress.
    else if (batch.changes.length === 0 || this.#pendingBytes > ROUND_BYTES_MAX) this.#flushSoon();
  }

  readonly #flushInRound = (): number => {
    const before = this.#dirty.size;
    this.#flush();
    return before - this.#dirty.size;
  };

  /** Drops a watch's pending events, to read them again from the history. */
  #letGo(watch: StreamWatch): void {
    const first = watch.pending.find((pending) => pending.batch.changes.length > 0);
    if (!first) return;
    for (const pending of watch.pending) this.#pendingBytes -= sizeOf(pending);
    watch.pending = [];
    watch.next = first.batch.revision;
    this.#rest(watch);
  }

  #rest(watch: StreamWatch): void {
    watch.watch?.cancel();
    watch.watch = undefined;
    this.#resting.add(watch);
    this.#flushSoon();
  }

  #ended(watch: StreamWatch, error: Error | undefined): void {
    if (this.#closed || this.#watches.get(watch.id) !== watch) return;
    this.#flush();
    const code = (error as { code?: string } | undefined)?.code;
    const details = (error as { details?: { compactRevision?: number } } | undefined)?.details;
    if (code === "SLOW_WATCHER" || code === "UNAVAILABLE") {
      // A snapshot has replaced the state: what the client has not seen is in the history of the new one.
      this.#rest(watch);
      return;
    }
    this.#drop(watch);
    if (code === "COMPACTED") {
      this.#control({ watch_id: watch.id, canceled: true, compact_revision: details?.compactRevision ?? 0 });
    } else {
      const reason = error ? rpcErrorOf(error).details : "";
      this.#control({ watch_id: watch.id, canceled: true, cancel_reason: reason });
    }
    this.#checkProgress();
  }

  #drop(watch: StreamWatch): void {
    watch.watch?.cancel();
    this.#watches.delete(watch.id);
    this.#dirty.delete(watch);
    this.#resting.delete(watch);
    this.#progressAwaited.delete(watch);
    for (const pending of watch.pending) this.#pendingBytes -= sizeOf(pending);
    watch.pending = [];
  }

  /** A message that is not about events. */
  #control(response: Partially<pb.WatchResponse>): void {
    const start = performance.now();
    this.#send({ header: headerMessage(this.#backend.store().header()), ...response });
    this.#options.times.watchControl.observe(secondsSince(start));
  }

  #send(message: Partially<pb.WatchResponse> | MessageParts): void {
    if (this.#closed || this.#stream.send(message) || this.#blocked) return;
    this.#blocked = true;
    void this.#stream.drained().then(() => {
      this.#blocked = false;
      this.#flush();
    });
  }

  #flushSoon(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    queueMicrotask(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#closed) return;
    for (const watch of this.#dirty) {
      if (this.#blocked) return;
      this.#dirty.delete(watch);
      this.#flushWatch(watch);
    }
    if (this.#blocked) return;
    for (const watch of this.#resting) this.#start(watch);
    this.#checkProgress();
  }

  #flushWatch(watch: StreamWatch): void {
    const pending = watch.pending;
    let at = 0;
    watch.pending = [];
    while (at < pending.length && !this.#blocked) {
      const first = pending[at]!;
      this.#pendingBytes -= sizeOf(first);
      at++;
      if (first.batch.changes.length === 0) {
        this.#progress(watch, first.batch.revision);
        continue;
      }
      if (watch.fragment && sizeOf(first) > this.#options.fragmentBytes) {
        this.#sendFragments(watch, first);
        continue;
      }
      if (first.earlier) {
        const { parts, count } = first.earlier;
        this.#sendEvents(
          watch,
          first.batch.revision,
          [...parts, first.events],
          count + first.batch.changes.length,
        );
        continue;
      }
      const events = [first.events];
      let count = first.batch.changes.length;
      let bytes = first.events.length;
      let revision = first.batch.revision;
      while (at < pending.length && pending[at]!.batch.changes.length > 0) {
        const next = pending[at]!;
        if (next.earlier || bytes + next.events.length > MESSAGE_BYTES) break;
        at++;
        count += next.batch.changes.length;
        bytes += next.events.length;
        this.#pendingBytes -= next.events.length;
        events.push(next.events);
        revision = next.batch.revision;
      }
      this.#sendEvents(watch, revision, [joined(events)], count);
    }
    if (at < pending.length) {
      watch.pending = pending.slice(at);
      this.#dirty.add(watch);
    } else if (at > 0 && this.#resting.has(watch)) {
      // Not only once the stream is idle, which its other watches could prevent.
      this.#start(watch);
    }
  }

  #sendEvents(watch: StreamWatch, revision: number, events: Buffer[], count: number): void {
    const { times } = this.#options;
    times.eventsSent += count;
    const start = ++times.eventMessages % TIMED_EVERY === 0 ? performance.now() : 0;
    this.#send(watchBytes(this.#header(revision), watch.id, events));
    if (start === 0) return;
    const seconds = secondsSince(start);
    times.watchEvents.observe(seconds, TIMED_EVERY);
    times.watchEvent.observe(seconds / count, TIMED_EVERY);
  }

  #sendFragments(watch: StreamWatch, { batch, earlier }: EncodedBatch): void {
    this.#options.times.eventsSent += batch.changes.length + (earlier?.count ?? 0);
    const parts = [...(earlier?.parts ?? []), ...splitEvents(batch, this.#options.fragmentBytes)];
    for (const [at, events] of parts.entries()) {
      const fragment = at < parts.length - 1;
      this.#send(watchBytes(this.#header(batch.revision), watch.id, [events], fragment));
    }
  }

  /** Safety: a progress request gets its response at the end of the flush, since later events may follow. */
  #progress(watch: StreamWatch, revision: number): void {
    if (this.#progressAwaited.delete(watch)) return;
    if (watch.request.progressNotify && revision >= watch.startRevision) {
      const start = performance.now();
      this.#send(watchBytes(this.#header(revision), watch.id, []));
      this.#options.times.watchProgress.observe(secondsSince(start));
    }
  }

  /** Responds to a progress request once every watch has reported its progress. */
  #checkProgress(): void {
    if (!this.#progressAsked || this.#blocked) return;
    if (this.#progressAwaited.size > 0 || this.#dirty.size > 0 || this.#resting.size > 0) return;
    // Safety: a large revision may have left a watch behind since it reported its progress.
    if ([...this.#watches.values()].some(({ watch }) => watch?.isBehind())) {
      this.requestProgress();
      return;
    }
    this.#progressAsked = false;
    if (!this.#hasFutureWatch()) this.#control({ watch_id: INVALID_WATCH_ID });
  }

  #hasFutureWatch(): boolean {
    const { revision } = this.#backend.store();
    for (const watch of this.#watches.values()) if (watch.startRevision > revision) return true;
    return false;
  }

  #header(revision: number): ResponseHeader {
    return this.#backend.store().header(revision);
  }
}

/** Compat: clients parse the reason, and etcd formats auth errors as Go formats gRPC errors. */
function authCancelReason(error: RpcError): string {
  const known = error.code === GRPC.UNAUTHENTICATED || error.code === GRPC.INVALID_ARGUMENT;
  const { code, details } = known ? error : findRpcError("PERMISSION_DENIED")!;
  return `rpc error: code = ${GRPC_NAMES[code]} desc = ${details}`;
}

function requestOf(message: pb.WatchCreateRequest): WatchRequest {
  return {
    key: message.key.length > 0 ? message.key : FIRST_KEY,
    ...(message.range_end.length > 0 ? { rangeEnd: message.range_end } : {}),
    prevKv: message.prev_kv,
    noPut: message.filters.includes(FILTER.NOPUT),
    noDelete: message.filters.includes(FILTER.NODELETE),
    progressNotify: message.progress_notify,
  };
}
