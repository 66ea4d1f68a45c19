/**
 * The worker thread of a member's replica (ADR 0013): opens it, serves its Kv over the given message port,
 * and reports events to the parent.
 */

import { MessageChannel, parentPort, workerData } from "node:worker_threads";
import { CodedError, messageOf } from "@quorate/base";
import { logConnectionLimits } from "@quorate/base/connection-budget";
import { giveBackMemory } from "@quorate/host/give-back-memory";
import { holdBallastOnRequest } from "@quorate/host/heap-ballast";
import { keepCompiledCode } from "@quorate/host/keep-compiled-code";
import {
  listenKvSocket,
  MessagePortCarrier,
  pausedScheduler,
  ReplicaKv,
  serveKvPort,
  untilPublished,
} from "@quorate/replica";
import { SharedRevision } from "@quorate/replica/shared-revision";
import { openReplica } from "./open-replica.ts";
import { handleControlRequest, type OpenReplica, type ReplicaRequest } from "./replica-control.ts";
import type { ReplicaWorkerData, ReplicaWorkerMessage } from "./start-replica.ts";

const { settings, surface, socket, port, revisionMemory } = workerData as ReplicaWorkerData;
const latest = new SharedRevision(revisionMemory);

/** The shutdown grace period for in-flight etcd requests. */
const API_GRACE_MS = 1_000;
/** The watch cache is about to read all of the state: a shrunk heap would be collected nonstop meanwhile. */
const LARGE_STATE_BYTES = 256 << 20;

holdBallastOnRequest();

function tell(message: ReplicaWorkerMessage): void {
  parentPort?.postMessage(message);
}

function reloadCertificates(): Promise<void> {
  const { port1, port2: done } = new MessageChannel();
  parentPort?.postMessage({ type: "reload", done } satisfies ReplicaWorkerMessage, [done]);
  return new Promise((resolve, reject) => {
    port1.on("message", (why: string) => reject(new CodedError("CERTIFICATE_INVALID", why)));
    port1.on("close", resolve);
  });
}

function failure(error: unknown): { readonly code: string; readonly message: string } {
  return { code: error instanceof CodedError ? error.code : "INTERNAL", message: messageOf(error) };
}

/** Opens the replica, and its etcd API if configured. */
async function openMember(): Promise<OpenReplica> {
  const own = { ...settings, cachesRecords: surface !== undefined };
  const open = await openReplica(own, {
    note: (line) => tell({ type: "note", line }),
    reloadCertificates,
    publishRevision: (revision) => latest.publish(revision),
    // Invitations are written from this thread too, but the API server does not read them.
    hasOneClient: surface === undefined && socket === undefined,
    leaderChanged: (leader) => tell({ type: "leader", leader }),
    failed: (error) => tell({ type: "failed", ...failure(error) }),
  });
  if (!surface) return open;
  try {
    const { openEtcdApi } = await import("../store/open-etcd-api.ts");
    const api = await openEtcdApi(open.replica, surface, untilPublished(open.replica), {
      note: (line) => tell({ type: "note", line }),
    });
    return {
      replica: open.replica,
      stop: async (options) => {
        await api.close(API_GRACE_MS);
        await open.stop(options);
      },
    };
  } catch (error) {
    await open.stop();
    throw error;
  }
}

/** The member, and its Kv on a socket where other processes are to use it. */
async function openShared(): Promise<OpenReplica> {
  const open = await openMember();
  if (!socket) return open;
  try {
    const shared = await listenKvSocket(new ReplicaKv(open.replica), socket);
    return {
      replica: open.replica,
      stop: async (options) => {
        await shared.close();
        await open.stop(options);
      },
    };
  } catch (error) {
    await open.stop();
    throw error;
  }
}

async function main(): Promise<void> {
  let open: OpenReplica;
  try {
    open = await openShared();
  } catch (error) {
    tell({ type: "refused", ...failure(error) });
    return;
  }
  const { replica } = open;
  serveKvPort(new ReplicaKv(replica), new MessagePortCarrier(port), {
    control: async (request) => handleControlRequest(open, request as ReplicaRequest),
    sharesBatches: socket !== undefined,
    later: socket && pausedScheduler,
  });
  keepCompiledCode();
  if (replica.store.valueBytes < LARGE_STATE_BYTES) await giveBackMemory();
  tell({ type: "ready", id: replica.id, clusterId: replica.options.clusterId });
}

process.on("uncaughtException", (error) => {
  // The parent ends the process: a partly updated state must not keep running.
  tell({ type: "failed", ...failure(error) });
});

logConnectionLimits((line) => tell({ type: "note", line }));

void main();
