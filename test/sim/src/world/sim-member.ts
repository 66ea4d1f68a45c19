/** One member of the simulated cluster: its machine, and the life of its process while there is one. */
import { type Clock, CodedError, type Random } from "@quorate/base";
import { WriteAheadLog } from "@quorate/disk";
import type { DurableLog, MemberId, RecoveredLog } from "@quorate/raft";
import {
  type HostNetwork,
  type MemberAttributes,
  type Peer,
  type PeerMessage,
  type PeerTransport,
  Replica,
  ReplicaKv,
  SocketPeerTransport,
  storeOptionsOf,
  untilPublished,
} from "@quorate/replica";
import type { Profile } from "../profile.ts";
import { Life } from "./life.ts";
import type { Machine } from "./machine.ts";
import { handleControlRequest, rebuildIfDamaged } from "./open-state.ts";
import { SimClock } from "./sim-clock.ts";
import { SimEtcdApi } from "./sim-etcd-api.ts";
import { SimFileSystem } from "./sim-file-system.ts";
import type { SimNetwork } from "./sim-network.ts";
import { SimStateStorage } from "./sim-state-storage.ts";
import type { SimTcp } from "./sim-tcp.ts";
import { SimTransport } from "./sim-transport.ts";

/** Simulated milliseconds of a heartbeat and of an election. */
export const HEARTBEAT_MS = 100;
/** Silence after which an election starts. */
export const ELECTION_MS = 1000;
/** How long a client's call may take. */
export const REQUEST_MS = 3000;

/** Where a member is reached. The real transport runs without TLS here. */
export function peerUrlOf(id: MemberId, { scenarios }: Profile): string {
  return `${scenarios.length > 0 ? "http" : "https"}://m${id}:1`;
}

/** What a member needs of its cluster. */
export interface SimMemberOptions {
  readonly machine: Machine;
  readonly clusterId: bigint;
  readonly network: SimNetwork;
  readonly tcp: SimTcp;
  /** Sees what the real transport is given to send. */
  readonly sent: (to: MemberId, message: PeerMessage) => void;
  readonly random: Random;
  readonly profile: Profile;
  /** The first members; absent for one that joins. */
  readonly bootstrap: readonly MemberAttributes[] | undefined;
  readonly seeds: readonly Peer[];
  /** The ids of all machines that hold a member now. */
  readonly memberIds: () => readonly MemberId[];
  readonly note: (line: string) => void;
  /** The process has ended by itself. */
  readonly failed: (member: SimMember, error: Error) => void;
}

interface Running {
  readonly life: Life;
  readonly fs: SimFileSystem;
  replica: Replica | undefined;
  kv: ReplicaKv | undefined;
  api?: SimEtcdApi;
}

/** A member; runs or does not. */
export class SimMember {
  readonly id: MemberId;
  readonly machine: Machine;
  readonly #options: SimMemberOptions;
  #running: Running | undefined;
  /** It was removed from the cluster, or its data can't be used any more. */
  isGone = false;
  /** The operator has stopped it: nobody starts it before `resume`. */
  isStopped = false;
  /** How often its process was started. */
  starts = 0;
  /** How often a start has rebuilt its state. */
  rebuilds = 0;

  constructor(options: SimMemberOptions) {
    this.#options = options;
    this.machine = options.machine;
    this.id = options.machine.id;
  }

  /** Whether there is a process, serving or starting. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** The replica, where the process serves. */
  get replica(): Replica | undefined {
    return this.#running?.replica;
  }

  /** Its Kv, where the process serves. */
  get kv(): ReplicaKv | undefined {
    return this.#running?.kv;
  }

  /** Its etcd API, in runs with scenarios. */
  get api(): SimEtcdApi | undefined {
    return this.#running?.api;
  }

  get life(): Life | undefined {
    return this.#running?.life;
  }

  /** Starts the process on what the machine holds; it serves some time later. */
  start(): void {
    if (this.#running || this.isStopped) return;
    this.starts++;
    const { network, random, machine } = this.#options;
    const life = new Life(network.loop);
    const fs = new SimFileSystem(machine.fs, {
      life,
      faults: machine.disk,
      random,
      crash: () => {
        if (life.alive) this.kill(random.int(2) === 0);
      },
    });
    const running: Running = { life, fs, replica: undefined, kv: undefined };
    this.#running = running;
    this.#open(running).catch((error: Error) => {
      if (life.alive) this.#fail(error);
    });
  }

  /** As `kill`, and it stays down. */
  stop(isPowerLost: boolean): void {
    this.isStopped = true;
    this.kill(isPowerLost);
  }

  /** Starts it where it was stopped. */
  resume(): void {
    if (!this.isStopped) return;
    this.isStopped = false;
    if (!this.isGone) this.start();
  }

  /** kill -9, or with `isPowerLost` the end of the machine. */
  kill(isPowerLost: boolean): void {
    const running = this.#running;
    if (!running) return;
    const { network, tcp, random, machine, note } = this.#options;
    this.#running = undefined;
    running.life.end();
    running.fs.abandon();
    network.detach(this.id, isPowerLost);
    tcp.detach(this.id, isPowerLost);
    machine.crash(random, isPowerLost);
    note(`m${this.id} ${isPowerLost ? "lost its power" : "was killed"}`);
  }

  async #open(running: Running): Promise<void> {
    const { machine, clusterId, random, profile, note } = this.#options;
    const { life, fs } = running;
    const { log, recovered } = await WriteAheadLog.open({
      fs,
      folder: "/log",
      clusterId,
      memberId: this.id,
      segmentBytes: profile.segmentBytes,
      preallocateBytes: profile.preallocateBytes,
    });
    machine.promises.recovered(recovered);
    const state = await SimStateStorage.open(machine.states, life, fs);
    const clock = new SimClock(life, machine.clock);
    const hasScenarios = profile.scenarios.length > 0;
    const network = hasScenarios ? this.#options.tcp.attach(this.id, life) : undefined;
    const transport = network
      ? await this.#socketTransport(life, clock, network)
      : this.#frameTransport(life);
    // Only after a fault: a rebuild must not hide a state that the product has broken by itself.
    if (network && machine.hasRotted) await this.#rebuildIfDamaged(state, recovered, clock, network);
    const { bootstrap, seeds } = this.#options;
    const replica: Replica = await Replica.open({
      id: this.id,
      clusterId,
      name: `m${this.id}`,
      peerUrls: [peerUrlOf(this.id, profile)],
      clientUrls: Number(this.id) === profile.arbiter ? [] : [`https://m${this.id}:2`],
      isArbiter: Number(this.id) === profile.arbiter,
      ...(bootstrap ? { bootstrap } : undefined),
      seeds,
      log: this.#observed(log),
      recovered: recovered satisfies RecoveredLog,
      state,
      transport,
      clock,
      random,
      scheduler: { soon: (run) => void life.after(0, run) },
      heartbeatMs: HEARTBEAT_MS,
      ...(this.id <= profile.fixedTimeouts ? { electionMs: ELECTION_MS } : undefined),
      ...(hasScenarios ? { diskSpace: async () => machine.diskSpace } : { requestTimeoutMs: REQUEST_MS }),
      trim: {
        entriesMax: profile.trimEntries,
        entriesKept: profile.keptEntries,
        bytesMax: 4 * 1024 * 1024,
        // So little that followers are often served from the disk.
        memoryBytesMax: 512,
      },
      control: async (request) => handleControlRequest(replica, request),
      corruptCheckMs: profile.corruptCheckMs,
      strictReconfigCheck: profile.strictReconfigCheck,
      ...(profile.keptRevisions > 0
        ? { autoCompaction: { mode: "revision" as const, retention: profile.keptRevisions } }
        : undefined),
      note: (line) => note(`m${this.id} ${line}`),
      failed: (error) => {
        if (life.alive) this.#fail(error);
      },
    });
    running.replica = replica;
    running.kv = new ReplicaKv(replica);
    if (!hasScenarios) return;
    const ready = untilPublished(replica, (ms) => life.sleep(ms));
    running.api = new SimEtcdApi(replica, life, clock, ready);
  }

  async #rebuildIfDamaged(
    state: SimStateStorage,
    recovered: RecoveredLog,
    clock: Clock,
    network: HostNetwork,
  ): Promise<void> {
    const { clusterId, bootstrap, profile, memberIds, note } = this.#options;
    const identity = { id: this.id, clusterId, directoryId: 0n };
    const isRebuilt = await rebuildIfDamaged(state, {
      identity,
      recovered,
      bootstrap,
      storeOptions: storeOptionsOf(identity),
      firstMembers: () => bootstrap ?? [],
      knownPeerUrls: memberIds().map((id) => peerUrlOf(id, profile)),
      ownUrls: [peerUrlOf(this.id, profile)],
      tls: undefined,
      clock,
      network,
      note: (line) => note(`m${this.id} ${line}`),
    });
    if (isRebuilt) this.rebuilds++;
  }

  #frameTransport(life: Life): PeerTransport {
    const { network, random, profile } = this.#options;
    const spoiled = profile.faults.has("spoiled-snapshot") ? 0.3 : 0;
    return new SimTransport(network, { id: this.id, life, random, spoiled });
  }

  async #socketTransport(life: Life, clock: Clock, network: HostNetwork): Promise<PeerTransport> {
    const { clusterId, random, note, sent } = this.#options;
    const transport = await SocketPeerTransport.listen({
      self: this.id,
      clusterId,
      listen: [{ host: "0.0.0.0", port: 1 }],
      network,
      clock,
      random,
      note: (line) => note(`m${this.id} ${line}`),
    });
    const send = transport.send.bind(transport);
    transport.send = (to, messages) => {
      if (!life.alive) return true;
      for (const message of messages) sent(to, message);
      return send(to, messages);
    };
    return transport;
  }

  #observed(log: DurableLog): DurableLog {
    const { promises } = this.machine;
    return {
      append: async (batch) => {
        promises.begun(batch);
        await log.append(batch);
        promises.done();
      },
      readEntries: (start, end) => log.readEntries!(start, end),
      close: () => log.close(),
    };
  }

  #fail(error: Error): void {
    const { note, failed } = this.#options;
    note(`m${this.id} failed: ${error instanceof CodedError ? error.code : "?"} ${error.message}`);
    this.kill(false);
    failed(this, error);
  }
}
