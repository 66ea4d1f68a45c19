/**
 * One watch on a stream of etcd's Watch RPC.
 *
 * etcd reports a watch's progress in three ways. An event reports its own revision, since a revision's events
 * come in one message (the header's revision may be ahead of pending events). An idle watch gets periodic
 * progress notifications. A progress request gets a response only if the stream is synced, so it must be
 * repeated.
 */

import type { ServiceError } from "@grpc/grpc-js";
import { type Clock, CodedError, messageOf, type Timer } from "@quorate/base";
import type { Change, Revision, Watch, WatchRequest, WatchSink } from "@quorate/mvcc";
import type * as pb from "../generated/etcd-types.ts";
import { codeOfRpcError, GRPC, GRPC_NAMES } from "../rpc/rpc-error.ts";
import { changeOf, watchMessage } from "./client-messages.ts";
import { EtcdFailure, failureOf } from "./etcd-failure.ts";
import type { WatchRpc } from "./etcd-stream.ts";
import type { ProgressMark } from "./progress-mark.ts";

/** The dependencies of a watch. */
export interface WatchCallOptions {
  readonly clock: Clock;
  readonly endpoint: string;
  /** Determines progress if the store's notifications are unreliable. */
  readonly mark?: ProgressMark | undefined;
  /** Called when the stream failed in a way that concerns the whole connection. */
  readonly failed: (failure: EtcdFailure) => void;
  /** Called once when the watch is over. */
  readonly ended: () => void;
}

interface Waiter {
  readonly revision: Revision;
  readonly resolve: () => void;
}

/** The interval between two progress requests, as in kube-apiserver. */
const PROGRESS_RETRY_MS = 100;
/** The watch ID in the response to a progress request. */
const PROGRESS_WATCH_ID = -1;
/** Events up to a mark arrive by themselves; another mark only helps if the connection is stalled. */
const MARK_AGAIN_MS = 1_000;
/** The retry delay if the member lags behind the one that responded. */
const LAGGING_MS = 10;

/** One watch and its stream; it starts when constructed. */
export class WatchCall implements Watch {
  /** Resolves when the store has started the watch, or it is over. */
  readonly known: Promise<void>;
  readonly #stream: WatchRpc;
  readonly #sink: WatchSink;
  readonly #options: WatchCallOptions;
  readonly #startRevision: Revision;
  #setKnown: () => void = () => {};
  #isKnown = false;
  #isOver = false;
  #reached: Revision;
  #waiters: Waiter[] = [];
  #progressWanted = false;
  #asking = false;
  #progressTimer: Timer | undefined;
  /** Whether the store rejects marks, so that its notifications are trusted though they may be early. */
  #isMarkRejected = false;

  constructor(stream: WatchRpc, request: WatchRequest, sink: WatchSink, options: WatchCallOptions) {
    this.#stream = stream;
    this.#sink = sink;
    this.#options = options;
    this.#startRevision = request.startRevision ?? 0;
    this.#reached = Math.max(0, this.#startRevision - 1);
    this.known = new Promise((resolve) => {
      this.#setKnown = resolve;
    });
    stream.on("data", (message: pb.WatchResponse) => this.#received(message));
    stream.on("error", (error: ServiceError) => this.#failed(error));
    stream.on("end", () => setImmediate(() => this.end(this.#unavailable("the store ended the watch"))));
    stream.write({ create_request: watchMessage(request) });
  }

  get isKnown(): boolean {
    return this.#isKnown;
  }

  /** Whether everything up to `revision` has been delivered, or nothing more will be. */
  hasReached(revision: Revision): boolean {
    return this.#isOver || (this.#isKnown && this.#reached >= revision);
  }

  /** Resolves when `hasReached(revision)`. */
  reach(revision: Revision): Promise<void> {
    if (this.hasReached(revision)) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiters.push({ revision, resolve });
      this.#requestProgressSoon();
    });
  }

  cancel(): void {
    this.#finish();
  }

  requestProgress(): void {
    this.#progressWanted = true;
    this.#ask();
  }

  /** Responses wait until it has reached their revision. */
  isBehind(): boolean {
    return false;
  }

  /** Closes the watch with an error. */
  end(reason: Error): void {
    if (this.#isOver) return;
    this.#finish();
    this.#sink.closed(reason);
  }

  #finish(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#progressTimer?.cancel();
    this.#stream.cancel();
    this.#setKnown();
    this.#options.ended();
    this.#wake();
  }

  #received(message: pb.WatchResponse): void {
    if (this.#isOver) return;
    try {
      if (message.created) this.#created(message);
      if (message.canceled) this.#cancelled(message);
      else if (message.events.length > 0) this.#deliver(message.events);
      else if (!message.created) this.#progress(message);
    } catch (error) {
      this.end(this.#unavailable(`a message of the store can't be read: ${messageOf(error)}`));
    }
    if (!this.#isOver) this.#wake();
  }

  /** A watch from the current revision has nothing to deliver up to its start. */
  #created(message: pb.WatchResponse): void {
    this.#isKnown = true;
    if (this.#startRevision === 0) this.#reached = message.header?.revision ?? 0;
    this.#setKnown();
  }

  #cancelled(message: pb.WatchResponse): void {
    const compactRevision = message.compact_revision;
    const { code: rpcCode, text: reason } = readReason(message.cancel_reason);
    const code = codeOfRpcError(rpcCode, reason);
    if (compactRevision > 0 || code === "COMPACTED") {
      const text = "mvcc: required revision has been compacted";
      this.end(new CodedError("COMPACTED", text, { details: { compactRevision } }));
    } else if (reason === "") {
      this.end(this.#unavailable("the store cancelled the watch"));
    } else {
      this.end(refusalOf(this.#options.endpoint, rpcCode, reason));
    }
  }

  /** The store may send several revisions in a message: one batch each. */
  #deliver(events: readonly pb.Event[]): void {
    let changes: Change[] = [];
    let revision = 0;
    const flush = (): void => {
      if (changes.length === 0 || this.#isOver) return;
      this.#reached = Math.max(this.#reached, revision);
      this.#sink.batch({ revision, changes });
    };
    for (const event of events) {
      const change = changeOf(event);
      if (change.kv.modRevision !== revision) {
        flush();
        changes = [];
        revision = change.kv.modRevision;
      }
      changes.push(change);
    }
    flush();
  }

  /** The owner gets only the progress that it requested; progress for response ordering stays internal. */
  #progress(message: pb.WatchResponse): void {
    if (this.#options.mark && !this.#isMarkRejected) return;
    const isProgressResponse = message.watch_id === PROGRESS_WATCH_ID;
    this.#reached = Math.max(this.#reached, message.header?.revision ?? 0);
    if (isProgressResponse) {
      this.#asking = false;
      this.#progressTimer?.cancel();
      if (!this.#progressWanted) return;
      this.#progressWanted = false;
    }
    this.#sink.batch({ revision: this.#reached, changes: [] });
  }

  #wake(): void {
    if (this.#waiters.length === 0) return;
    const waiters = this.#waiters;
    this.#waiters = waiters.filter((waiter) => !this.hasReached(waiter.revision));
    for (const waiter of waiters) if (this.hasReached(waiter.revision)) waiter.resolve();
    // A stale response: the member lags behind the one that reported the revision.
    if (this.#waiters.length > 0 && !this.#asking) this.#requestProgressAfter(LAGGING_MS);
  }

  /** Events in flight make the progress request unnecessary. */
  #requestProgressSoon(): void {
    if (this.#asking) return;
    this.#asking = true;
    setImmediate(() => {
      this.#asking = false;
      this.#requestProgressIfNeeded();
    });
  }

  #requestProgressIfNeeded(): void {
    if (this.#waiters.length > 0 || this.#progressWanted) this.#ask();
  }

  #ask(): void {
    if (this.#isOver || this.#asking) return;
    this.#asking = true;
    const { mark } = this.#options;
    if (mark && !this.#isMarkRejected) {
      void mark.write().then((isTaken) => {
        if (isTaken || this.#isOver) return;
        this.#isMarkRejected = true;
        this.#requestProgressAfter(0);
      });
      this.#requestProgressAfter(MARK_AGAIN_MS);
      return;
    }
    this.#stream.write({ progress_request: {} });
    this.#requestProgressAfter(PROGRESS_RETRY_MS);
  }

  #requestProgressAfter(delayMs: number): void {
    this.#progressTimer?.cancel();
    this.#progressTimer = this.#options.clock.setTimer(delayMs, () => {
      this.#asking = false;
      this.#requestProgressIfNeeded();
    });
  }

  #failed(error: ServiceError): void {
    if (this.#isOver) return;
    const failure = failureOf(this.#options.endpoint, error.code, error.details ?? "");
    // Whatever the cause, the owner may resume from its last revision, which UNAVAILABLE tells it.
    const reason =
      failure.outcome === "responded"
        ? failure
        : new EtcdFailure("UNAVAILABLE", failure.message, failure.outcome, failure.isEndpointBad);
    if (reason.isEndpointBad) this.#options.failed(reason);
    this.end(reason);
  }

  #unavailable(text: string): EtcdFailure {
    return new EtcdFailure("UNAVAILABLE", `${text} (${this.#options.endpoint})`, "unknown", true);
  }
}

/** Compat: some reasons are written as Go writes gRPC errors. */
function readReason(reason: string): { readonly code: number; readonly text: string } {
  const [, name = "", text = reason] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(reason) ?? [];
  const code = (GRPC_NAMES as readonly string[]).indexOf(name);
  return { code: code < 0 ? GRPC.UNKNOWN : code, text };
}

/** The store responded with a reason, so its connection is healthy, whatever the message. */
function refusalOf(endpoint: string, code: number, reason: string): EtcdFailure {
  const failure = failureOf(endpoint, code, reason);
  if (reason.startsWith("etcdserver: ") || failure.outcome === "responded") return failure;
  return new EtcdFailure(
    "UNKNOWN",
    `the store rejected the watch: ${reason} (${endpoint})`,
    "responded",
    false,
  );
}
