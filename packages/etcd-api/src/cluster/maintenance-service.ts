/**
 * etcd's Maintenance service: status, alarms, hashes, backups, leader transfer, defragmentation (a no-op) and
 * downgrade.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import type { Distribution } from "@quorate/metrics";
import type { KvHash } from "@quorate/mvcc";
import { type AccessCheck, timeoutOf } from "../auth/access-check.ts";
import type { Partially } from "../codec/message-codec.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { headerMessage } from "../kv/kv-messages.ts";
import { secondsSince } from "../monitoring/durations.ts";
import type { ServiceTimes } from "../monitoring/service-times.ts";
import {
  finiteStreaming,
  type MessageStream,
  type RpcCall,
  type ServiceHandlers,
  unary,
} from "../rpc/rpc-call.ts";
import { rpcError } from "../rpc/rpc-error.ts";
import {
  clusterVersion,
  DOWNGRADE_TARGET,
  DOWNGRADE_VERSION,
  isDowngrading,
  minorOf,
  VERSION,
} from "./etcd-version.ts";

const ACTION = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 } as const;
const DOWNGRADE = { VALIDATE: 0, ENABLE: 1, CANCEL: 2 } as const;
/** etcd's alarm types in the order of their numbers, none first. */
const ALARMS = ["", "no-space", "corrupt"] as const;
const ALARM_NAMES = ["NONE", "NOSPACE", "CORRUPT"] as const;
const CHUNK_BYTES = 32 * 1024;

/** The handlers of etcdserverpb.Maintenance. */
export class MaintenanceService {
  readonly #backend: EtcdBackend;
  readonly #access: AccessCheck;
  readonly #times: ServiceTimes;
  #lastHash: KvHash | undefined;

  constructor(backend: EtcdBackend, access: AccessCheck, times: ServiceTimes) {
    this.#times = times;
    this.#backend = backend;
    this.#access = access;
  }

  handlers(): ServiceHandlers {
    return {
      Alarm: unary((message: pb.AlarmRequest, call) => this.#alarm(message, call)),
      Status: unary((_message: pb.StatusRequest, call) => this.#status(call)),
      Defragment: unary((_message: pb.DefragmentRequest, call) => this.#defragment(call)),
      Hash: unary((_message: pb.HashRequest, call) => this.#hash(call)),
      HashKV: unary((message: pb.HashKVRequest, call) => this.#hashKv(message, call)),
      Snapshot: finiteStreaming(
        (stream: MessageStream<pb.SnapshotRequest, Partially<pb.SnapshotResponse>>, call) =>
          this.#snapshot(stream, call),
      ),
      MoveLeader: unary((message: pb.MoveLeaderRequest, call) => this.#moveLeader(message, call)),
      Downgrade: unary((message: pb.DowngradeRequest, call) => this.#downgrade(message, call)),
    };
  }

  /** The active alarms, as etcd's messages. */
  alarms(): pb.AlarmMember[] {
    return [...this.#backend.store().alarms].map((alarm) => {
      const [type, member] = alarm.split("/");
      return { memberID: BigInt(member!), alarm: ALARMS.indexOf(type as "corrupt") };
    });
  }

  async #alarm(message: pb.AlarmRequest, call: RpcCall): Promise<Partially<pb.AlarmResponse>> {
    const type = ALARMS[message.alarm];
    if (message.action === ACTION.GET) {
      await this.#backend.kv.barrier(timeoutOf(call));
      this.#access.checkKnown(call);
      const alarms = this.alarms().filter((one) => matches(one, message));
      return { header: this.#header(), alarms };
    }
    await this.#access.authorizeAdmin(call);
    const raised = message.action === ACTION.ACTIVATE;
    const member = message.memberID || (await this.#backend.kv.status()).header.memberId;
    if (raised ? !type : !this.alarms().some((one) => matches(one, message))) {
      return { header: this.#header() };
    }
    const changed = raised
      ? [{ memberID: member, alarm: message.alarm }]
      : this.alarms().filter((one) => matches(one, message));
    for (const { memberID, alarm } of changed) {
      const name = ALARMS[alarm];
      if (!name) continue;
      await this.#access.propose({ op: "alarm", alarm: name, member: memberID, raised }, call);
    }
    return { header: this.#header(), alarms: changed };
  }

  async #status(call: RpcCall): Promise<Partially<pb.StatusResponse>> {
    this.#access.checkKnown(call);
    const { kv } = this.#backend;
    const [status, size] = await Promise.all([kv.status(), this.#backend.dbSize()]);
    const store = this.#backend.store();
    const errors = status.leader === 0n ? ["etcdserver: no leader"] : [];
    for (const { memberID, alarm } of this.alarms()) {
      errors.push(`memberID:${memberID} alarm:${ALARM_NAMES[alarm]} `);
    }
    return {
      header: headerMessage(status.header),
      version: VERSION,
      dbSize: size.bytes,
      leader: status.leader,
      raftIndex: status.raftIndex,
      raftTerm: status.header.raftTerm,
      raftAppliedIndex: status.raftAppliedIndex,
      errors,
      // An empty store's few bytes are its own records.
      dbSizeInUse: Math.min(store.valueBytes, size.bytes) || size.bytes,
      isLearner: status.isLearner,
      storageVersion: clusterVersion(store),
      dbSizeQuota: size.quotaBytes,
      downgradeInfo: isDowngrading(store) ? { enabled: true, targetVersion: DOWNGRADE_VERSION } : {},
    };
  }

  async #defragment(call: RpcCall): Promise<Partially<pb.DefragmentResponse>> {
    // Compat: space is reclaimed continuously, so defragmentation is a no-op that succeeds.
    this.#access.checkAdmin(call);
    return {};
  }

  async #hash(call: RpcCall): Promise<Partially<pb.HashResponse>> {
    this.#access.checkAdmin(call);
    const { hash } = await this.#walk(0, call, this.#times.hash);
    return { header: this.#header(), hash };
  }

  async #hashKv(message: pb.HashKVRequest, call: RpcCall): Promise<Partially<pb.HashKVResponse>> {
    this.#access.checkAdmin(call);
    const revision = Math.max(0, message.revision);
    // Compat: as in etcd, a compaction at a revision does not change the hash that was given for it.
    const isKept =
      revision === this.#lastHash?.hashRevision && revision === this.#backend.store().compactRevision;
    const found = isKept ? this.#lastHash! : await this.#walk(revision, call, this.#times.hashKv);
    if (revision > 0) this.#lastHash = found;
    return {
      header: this.#header(),
      hash: found.hash,
      // Compat: etcd returns -1 where nothing was compacted yet.
      compact_revision: found.compactRevision || -1,
      hash_revision: found.hashRevision,
    };
  }

  async #walk(revision: number, call: RpcCall, times: Distribution): Promise<KvHash> {
    const start = performance.now();
    const walk = this.#backend.store().hashKv(revision);
    try {
      for (;;) {
        const step = walk.next();
        if (step.done) return step.value;
        if (call.signal.aborted) throw rpcError("CANCELLED");
        await nextTurn();
      }
    } finally {
      times.observe(secondsSince(start));
      walk.return({ hash: 0, hashRevision: 0, compactRevision: 0 });
    }
  }

  async #snapshot(
    stream: MessageStream<pb.SnapshotRequest, Partially<pb.SnapshotResponse>>,
    call: RpcCall,
  ): Promise<void> {
    this.#access.checkAdmin(call);
    const start = performance.now();
    const version = clusterVersion(this.#backend.store());
    const { bytes, chunks } = await this.#backend.snapshot(version, call.signal);
    let left = bytes;
    for await (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += CHUNK_BYTES) {
        const blob = chunk.subarray(at, at + CHUNK_BYTES);
        left -= blob.length;
        const isTaken = stream.send({ remaining_bytes: left, blob, version });
        if (!isTaken) await stream.drained();
        if (call.signal.aborted) return;
      }
    }
    this.#times.snapshot.observe(secondsSince(start));
  }

  async #moveLeader(message: pb.MoveLeaderRequest, call: RpcCall): Promise<Partially<pb.MoveLeaderResponse>> {
    this.#access.checkAdmin(call);
    if (!this.#backend.isLeader()) throw rpcError("NOT_LEADER");
    await this.#access.authorizeAdmin(call);
    await this.#backend.membership.moveLeader(message.targetID, timeoutOf(call));
    return {};
  }

  async #downgrade(message: pb.DowngradeRequest, call: RpcCall): Promise<Partially<pb.DowngradeResponse>> {
    await this.#access.authorizeAdmin(call);
    const store = this.#backend.store();
    const version = minorOf(clusterVersion(store));
    if (message.action === DOWNGRADE.CANCEL) {
      // Compat: as in etcd, also if no downgrade is in progress.
      if (store.meta.has(DOWNGRADE_TARGET)) {
        await this.#access.propose({ op: "meta-delete", key: DOWNGRADE_TARGET }, call);
      }
      return { header: this.#header(), version };
    }
    checkDowngradeTarget(message.version);
    // The cluster has that version already.
    if (isDowngrading(store)) throw rpcError("INVALID_DOWNGRADE_TARGET");
    if (message.action === DOWNGRADE.ENABLE) {
      const value = Buffer.from(DOWNGRADE_VERSION);
      await this.#access.propose({ op: "meta-put", key: DOWNGRADE_TARGET, value }, call);
    }
    return { header: this.#header(), version };
  }

  #header(): Partially<pb.ResponseHeader> {
    return headerMessage(this.#backend.store().header());
  }
}

function matches(alarm: pb.AlarmMember, wanted: pb.AlarmRequest): boolean {
  if (wanted.memberID !== 0n && alarm.memberID !== wanted.memberID) return false;
  return wanted.alarm === 0 || alarm.alarm === wanted.alarm;
}

function checkDowngradeTarget(text: string): void {
  if (!/^\d+\.\d+(\.\d+)?$/.test(text)) throw rpcError("WRONG_DOWNGRADE_VERSION");
  if (minorOf(text) !== minorOf(DOWNGRADE_VERSION)) throw rpcError("INVALID_DOWNGRADE_TARGET");
}
