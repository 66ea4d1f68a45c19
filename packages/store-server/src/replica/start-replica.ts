/**
 * Starts a member's replica in a worker thread of its own and gives the application its Kv, membership and
 * status. The replica's heartbeats and writes never queue behind the application's work on this thread.
 */

import { MessageChannel, type MessagePort, Worker } from "node:worker_threads";
import { CodedError } from "@quorate/base";
import { processDescriptors } from "@quorate/base/file-descriptors";
import type { Kv } from "@quorate/mvcc";
import type { KvSocketAddress, MemberView, ReplicaStatus } from "@quorate/replica";
import { SharedRevision } from "@quorate/replica/shared-revision";
import type { EtcdApiSettings } from "../store/surface-settings.ts";
import { RemoteMembership } from "./remote-membership.ts";
import type { ReplicaRequest } from "./replica-control.ts";
import type { ReplicaSettings } from "./replica-settings.ts";

export type { ReplicaSettings } from "./replica-settings.ts";

/** What the worker thread is started with. */
export interface ReplicaWorkerData {
  readonly settings: ReplicaSettings;
  readonly surface: EtcdApiSettings | undefined;
  readonly socket: KvSocketAddress | undefined;
  readonly port: MessagePort;
  /** Of a SharedRevision. */
  readonly revisionMemory: SharedArrayBuffer;
}

/** From the worker to its parent. */
export type ReplicaWorkerMessage =
  | { readonly type: "ready"; readonly id: bigint; readonly clusterId: bigint }
  /** The member could not be opened. */
  | { readonly type: "refused"; readonly code: string; readonly message: string }
  /** The running member had a fatal error. */
  | { readonly type: "failed"; readonly code: string; readonly message: string }
  | { readonly type: "leader"; readonly leader: bigint }
  /** The parent closes `done` once it has reloaded its certificates, or first posts why it can't. */
  | { readonly type: "reload"; readonly done: MessagePort }
  | { readonly type: "note"; readonly line: string };

/** Lists and changes the membership; each method resolves with the resulting member list. */
export interface ReplicaMembership {
  list(options?: { readonly linearizable?: boolean }): Promise<readonly MemberView[]>;
  /** A learner by default: it gets the data before it counts for a quorum. */
  add(peerUrls: readonly string[], options?: { readonly learner?: boolean }): Promise<readonly MemberView[]>;
  remove(id: bigint): Promise<readonly MemberView[]>;
  /** Atomically replaces `id` with a new member, a learner by default. */
  replace(
    id: bigint,
    peerUrls: readonly string[],
    options?: { readonly learner?: boolean },
  ): Promise<readonly MemberView[]>;
  promote(id: bigint): Promise<readonly MemberView[]>;
  updatePeerUrls(id: bigint, peerUrls: readonly string[]): Promise<readonly MemberView[]>;
  moveLeader(id: bigint): Promise<readonly MemberView[]>;
}

/** A member that serves, in its own thread. */
export interface RunningReplica {
  readonly id: bigint;
  readonly clusterId: bigint;
  readonly kv: Kv;
  readonly membership: ReplicaMembership;
  status(): Promise<ReplicaStatus>;
  /** Shuts down gracefully; by default transfers the leadership first. */
  stop(options?: { readonly transferLeadership?: boolean }): Promise<void>;
  /** Resolves when the replica has ended: with undefined after `stop`, with the reason where it failed. */
  readonly exited: Promise<CodedError | undefined>;
}

/** The settings of the member, and where its log lines go. */
export interface StartReplicaOptions extends ReplicaSettings {
  /** Serve etcd's API from the replica's thread. */
  readonly surface?: EtcdApiSettings;
  /** Serve its Kv to other processes of this machine as well. */
  readonly socket?: KvSocketAddress;
  /** See ReplicaHooks. */
  readonly reloadCertificates?: () => Promise<void>;
  /** Logs one line. */
  readonly note?: (line: string) => void;
  /** Called on every leader change, possibly before the start resolves; 0n if there is no known leader. */
  readonly leaderChanged?: (leader: bigint) => void;
}

function startWorker(data: ReplicaWorkerData): Worker {
  // Safety: only a thread that is started after this shares the budget of connections.
  processDescriptors();
  return new Worker(new URL("./replica-worker.ts", import.meta.url), {
    workerData: data,
    transferList: [data.port],
    name: "replica",
    // The main thread's Node flags (inspector, heap size) must not apply to the replica.
    execArgv: [],
    // Measured: a larger young generation costs tens of megabytes and saves nothing.
    resourceLimits: { maxYoungGenerationSizeMb: 12 },
  });
}

function membershipOf(membership: RemoteMembership): ReplicaMembership {
  const after = async (change: Promise<unknown>): Promise<readonly MemberView[]> => {
    await change;
    return membership.list(false);
  };
  return {
    list: (options) => membership.list(options?.linearizable ?? false),
    add: (peerUrls, options) => after(membership.add({ peerUrls, isLearner: options?.learner ?? true })),
    remove: (id) => after(membership.remove(id)),
    replace: (id, peerUrls, options) =>
      after(membership.replace(id, { peerUrls, isLearner: options?.learner ?? true })),
    promote: (id) => after(membership.promote(id)),
    updatePeerUrls: (id, peerUrls) => after(membership.update(id, peerUrls)),
    moveLeader: (id) => after(membership.moveLeader(id)),
  };
}

/**
 * Opens the member of `options.dataDir` and resolves when it serves (it may still look for a leader). Rejects
 * with a CodedError of one line that names the thing and the fix: DIRECTORY_LOCKED, PORT_IN_USE, LOG_DAMAGED,
 * ...
 */
export async function startReplica(options: StartReplicaOptions): Promise<RunningReplica> {
  const { note, leaderChanged, reloadCertificates, surface, socket, ...settings } = options;
  const { port1, port2 } = new MessageChannel();
  const latest = new SharedRevision();
  const worker = startWorker({ settings, surface, socket, port: port2, revisionMemory: latest.memory });
  const identity = Promise.withResolvers<{ readonly id: bigint; readonly clusterId: bigint }>();
  const exited = Promise.withResolvers<CodedError | undefined>();
  let reason: CodedError | undefined;
  let stopping = false;
  worker.on("message", (message: ReplicaWorkerMessage) => {
    if (message.type === "note") note?.(message.line);
    else if (message.type === "leader") leaderChanged?.(message.leader);
    else if (message.type === "ready") identity.resolve(message);
    else if (message.type === "reload") {
      void (reloadCertificates?.() ?? Promise.resolve())
        .catch((error: Error) => message.done.postMessage(error.message))
        .finally(() => message.done.close());
    } else {
      reason ??= new CodedError(message.code, message.message);
      void worker.terminate();
    }
  });
  worker.on("error", (error: Error) => {
    reason ??= new CodedError("INTERNAL", `the replica's thread failed: ${error.message}`, { cause: error });
  });
  worker.on("exit", () => {
    const unasked = new CodedError("INTERNAL", "the replica's thread exited unexpectedly");
    const why = reason ?? (stopping ? undefined : unasked);
    port1.close();
    identity.reject(why ?? unasked);
    exited.resolve(why);
  });
  // Read while the thread starts.
  const [{ id, clusterId }, { MessagePortCarrier, PortKv }] = await Promise.all([
    identity.promise,
    import("@quorate/replica/kv-port"),
  ]);
  const kv = new PortKv(new MessagePortCarrier(port1), undefined, latest);
  const ask = (request: ReplicaRequest): Promise<unknown> => kv.control(request);
  return {
    id,
    clusterId,
    kv,
    membership: membershipOf(new RemoteMembership(ask)),
    status: async () => (await ask({ op: "status" })) as ReplicaStatus,
    stop: async (stopOptions) => {
      if (!stopping) {
        stopping = true;
        const request = { op: "stop" as const, transferLeadership: stopOptions?.transferLeadership ?? true };
        // The thread may end before it can respond.
        await Promise.race([ask(request).catch(() => {}), exited.promise]);
        await kv.close();
        await worker.terminate();
      }
      await exited.promise;
    },
    exited: exited.promise,
  };
}
