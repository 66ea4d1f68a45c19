/**
 * One member of the cluster: drives raft with the tick, the peers, the log and the applied state. Everything
 * outside is a port, so that a simulator runs this same loop. Work of an event-loop turn is done together in
 * `#pump`: proposals and reads go to raft, its Readies to the peers and the log, committed entries to the
 * state, a slice at a time. Its parts are put together in `wire-replica.ts`.
 *
 * Safety: messages that promise durability leave only after the log's write; responses only after the apply;
 * the log is trimmed only below what a synced write of the state covers.
 */
import { type Clock, CodedError, hasCode, StepScheduler, type Timer } from "@quorate/base";
import {
  type CommandResponse,
  type CommitTimes,
  DeferredReads,
  type KvTaker,
  kvError,
  type Store,
} from "@quorate/mvcc";
import type { Entry, MemberId, MemoryRaftLog, Message, Ready } from "@quorate/raft";
import { encodeCommand, type LogCommand } from "./codec/command-codec.ts";
import type { LeaderCall } from "./leader/leader-calls.ts";
import { type RecoveredReplica, recoverReplica } from "./log/recover-replica.ts";
import { peerHandlers } from "./peers/peer-handlers.ts";
import { longestRoundTripMs } from "./peers/peer-transport.ts";
import type { ReplicaOptions, ReplicaStatus, RequestOptions } from "./replica-options.ts";
import { progressOf, statusOf } from "./replica-status.ts";
import { timesOf } from "./replica-times.ts";
import type { ArrivedSnapshot } from "./snapshots/snapshot-receiver.ts";
import type { AppliedState } from "./state/applier.ts";
import { storeOptionsOf } from "./state/store-options.ts";
import type { MemberHash } from "./upkeep/corruption-check.ts";
import { type ReplicaParts, wireReplica } from "./wire-replica.ts";

/** A member that runs from `open` to `stop`. */
export class Replica {
  readonly id: MemberId;
  readonly options: ReplicaOptions;
  /** Runs reads that may take long. */
  readonly steps: StepScheduler;
  readonly #clock: Clock;
  readonly #parts: ReplicaParts;
  readonly #heartbeatMs: number;
  readonly requestTimeoutMs: number;
  #timer: Timer | undefined;
  #pumping = false;
  #stopping = false;
  #stopped = false;
  #isResigning = false;
  #isPublished = false;
  #failure: Error | undefined;
  #lastTick = 0;

  private constructor(options: ReplicaOptions, recovered: RecoveredReplica) {
    const times = timesOf(options);
    this.id = options.id;
    this.options = options;
    this.#clock = options.clock;
    this.steps = new StepScheduler(
      () => options.clock.now(),
      (run) => options.scheduler.soon(run),
    );
    this.#heartbeatMs = times.heartbeatMs;
    this.requestTimeoutMs = times.requestTimeoutMs;
    this.#parts = wireReplica(options, recovered, times, {
      propose: (command, onlyTerm) => this.propose(command, { onlyTerm }),
      barrier: () => this.barrier(),
      callLeader: (call, target) => this.callLeader(call, { target }),
      persisted: (entries, messages) => this.#persisted(entries, messages),
      applyConf: (entry, state) => this.#applyConf(entry, state),
      applied: (index) => this.#applied(index),
      connectPeers: () => this.#connectPeers(),
      takeReadies: () => {
        this.#takeReadies();
        this.#parts.outbox.flush();
      },
      replaceState: (arrived) => this.#replaceState(arrived),
      guard: (run) => this.#guard(run),
      wake: () => this.wake(),
      note: (line) => this.note(line),
      failed: (error) => this.#fail(error),
    });
  }

  /** Rebuilds the member from its log and state, connects to the peers and starts to tick. */
  static async open(options: ReplicaOptions): Promise<Replica> {
    const recovered = await recoverReplica(options, storeOptionsOf(options));
    const kept = { ...options, recovered: { ...options.recovered, entries: [] }, loaded: undefined };
    const replica = new Replica(kept, recovered);
    replica.#start();
    return replica;
  }

  /** The applied state: replaced as a whole when a snapshot is installed. */
  get state(): AppliedState {
    return this.#parts.applier.state;
  }

  /** The state machine of `state`. */
  get store(): Store {
    return this.#parts.applier.state.store;
  }

  /** The durable entries since the last trim. */
  get log(): Pick<MemoryRaftLog, "firstIndex" | "lastIndex" | "entries"> {
    return this.#parts.raftLog;
  }

  /** 0n if none is known. */
  get leader(): MemberId {
    return this.#parts.knownLeader.leader;
  }

  /** How long no leader has been known. */
  get leaderlessMs(): number {
    return this.#parts.knownLeader.leaderlessMs;
  }

  /**
   * Phase timings of a command that was just applied, and was proposed at `begunAt` by the replica's clock.
   */
  commitTimes(begunAt: number): CommitTimes {
    const { applier, writer } = this.#parts;
    const committedAt = Math.max(begunAt, applier.committedAt);
    const raftMs = committedAt - begunAt;
    const applyMs = this.#clock.now() - committedAt;
    return { raftMs, syncMs: Math.min(raftMs, writer.lastWriteMs), applyMs };
  }

  /**
   * Proposes a command; resolves with the result of applying it here, undefined for a command of the driver.
   * Rejects with the store's error, NO_LEADER (nothing was written), TIMEOUT or LEADER_CHANGED (it may have
   * been).
   */
  async propose(
    command: LogCommand,
    options: RequestOptions & { readonly onlyTerm?: number; readonly takeKvs?: KvTaker } = {},
  ): Promise<CommandResponse | undefined> {
    const pending = this.#parts.proposals.add(encodeCommand(command), command, {
      deadline: this.deadline(options),
      signal: options.signal,
      onlyTerm: options.onlyTerm,
    });
    this.wake();
    const response = (await pending) as CommandResponse | DeferredReads | undefined;
    return response instanceof DeferredReads ? this.steps.run(response.read(options.takeKvs)) : response;
  }

  /** Calls `read` when no large write is in progress: the ordered store then shows all that is applied. */
  withWrittenState<Result>(read: (state: AppliedState) => Result | Promise<Result>): Promise<Result> {
    return new Promise((resolve) => {
      const { state } = this;
      this.#parts.applier.writer.whenWritten(() => resolve((async () => read(state))()));
    });
  }

  /** Resolves when this member has applied every write that any member acknowledged before the call. */
  barrier(options: RequestOptions = {}): Promise<void> {
    const read = this.#parts.reads.add({
      deadline: this.deadline(options),
      applyDeadline: this.deadline({ timeoutMs: options.timeoutMs }),
      signal: options.signal,
    });
    this.wake();
    return read;
  }

  /** Calls the leader, or `target` for a call that any member serves. */
  callLeader(
    call: LeaderCall,
    options: RequestOptions & { readonly target?: MemberId } = {},
  ): Promise<unknown> {
    const pending = this.#parts.calls.ask(call, this.deadline(options), options.target);
    this.wake();
    return pending;
  }

  /** Renews a lease at the leader; resolves with its TTL in seconds, 0 if it is gone. */
  renewLease(lease: bigint, options?: RequestOptions): Promise<number> {
    const ttl = this.#parts.leases.renewAtOnce(lease);
    if (ttl > 0) return Promise.resolve(ttl);
    // A call has one deadline, so a renewal with its own is not batched.
    if (options?.timeoutMs === undefined) return this.#parts.renewals.add(lease);
    return this.callLeader({ op: "lease-renew", lease }, options).then(Number);
  }

  /** The hash of every member's data at this one's newest revision, if it can be had. */
  compareMembers(): Promise<readonly MemberHash[]> {
    return this.#parts.upkeep.compare();
  }

  /** Resolves when no compacted history is left to be dropped. */
  compactionDone(): Promise<void> {
    return this.#parts.background.compactionDone();
  }

  /** The fatal error, if there was one. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** A request's deadline, by the replica's clock. */
  deadline({ timeoutMs = this.requestTimeoutMs, canFailOver }: RequestOptions): number {
    return this.#clock.now() + (canFailOver ? Math.min(timeoutMs, this.requestTimeoutMs) : timeoutMs);
  }

  /** This member's local status. */
  status(): ReplicaStatus {
    return {
      ...statusOf(this.options, this.#parts.raft.status(), { ...this.state, log: this.#parts.raftLog }),
      pendingProposals: this.#parts.proposals.size,
      ...this.#parts.counts.view(this.#parts),
      ...this.#parts.knownLeader.counts,
      electionTimeoutMs: this.#parts.timeout.ms,
    };
  }

  /** Does the pending work of this turn soon. */
  wake(): void {
    if (this.#pumping || this.#stopped) return;
    this.#pumping = true;
    this.options.scheduler.soon(() => this.#pump());
  }

  /** Stops this member with a fatal error that its owner has detected. */
  fail(error: Error): void {
    this.#fail(error);
  }

  note(line: string): void {
    this.options.note?.(line);
  }

  /**
   * Stops cleanly: transfers the leadership if requested, fails what is pending with STOPPED, and closes log,
   * state and transport.
   */
  async stop(options: { readonly transferLeadership?: boolean } = {}): Promise<void> {
    if (this.#stopping) return;
    this.#stopping = true;
    if (options.transferLeadership && this.#parts.knownLeader.leading && !this.#stopped)
      await this.#handOver();
    this.#guard(() => this.#parts.outbox.drain());
    this.#end(kvError("STOPPED"));
    await this.#parts.writer.drained();
    await this.options.transport.close();
    await this.options.log.close().catch(() => {});
    await this.options.state.close().catch(() => {});
  }

  #handOver(matchMin = 0): Promise<void> {
    const { raft, duties } = this.#parts;
    const candidates = progressOf(raft.status()).filter(
      ({ id, match }) => match >= matchMin && this.options.transport.isConnected(id),
    );
    return duties.handOver(candidates, (line) => this.note(line));
  }

  /**
   * An arbiter must be able to win an election, since it may be the only one left with the newest entries. It
   * leads until another voter has them all: a transfer blocks writes, so it does not begin earlier.
   */
  #resignAsArbiter(): void {
    if (this.#isResigning || !this.#parts.knownLeader.leading) return;
    this.#isResigning = true;
    void this.#handOver(Math.max(1, this.store.appliedIndex)).then(() => {
      this.#isResigning = false;
    });
  }

  #start(): void {
    const handlers = peerHandlers({
      options: this.options,
      inbox: this.#parts.inbox,
      snapshots: this.#parts.snapshots,
      membership: () => this.state.membership,
      leader: () => this.leader,
      guard: (run) => this.#guard(run),
      wake: () => this.wake(),
      failed: (error) => this.#fail(error),
    });
    this.options.transport.start(handlers);
    this.#connectPeers();
    this.#moveSnapshotPoint();
    this.#lastTick = this.#clock.now();
    const { voters } = this.state.membership.conf;
    // No other member could win: no need to wait for the election timeout.
    if (voters.length === 1 && voters[0] === this.id) this.#parts.raft.campaign();
    this.#scheduleTick();
    this.wake();
  }

  #connectPeers(): void {
    const peers = this.state.membership.peers() ?? this.options.seeds ?? [];
    this.#parts.outbox.drain();
    const others = peers.filter((peer) => peer.id !== this.id);
    this.options.transport.setPeers(others);
    this.options.peersChanged?.(others);
  }

  #scheduleTick(): void {
    const due = this.#lastTick + this.#heartbeatMs;
    this.#timer = this.#clock.setTimer(Math.max(1, due - this.#clock.now()), () =>
      this.#guard(() => this.#tick()),
    );
  }

  #tick(): void {
    if (this.#stopped) return;
    const now = this.#clock.now();
    this.#parts.silence.tick(Math.max(0, now - this.#lastTick - this.#heartbeatMs));
    // After a stall one tick is enough: the missed ones would only start needless elections.
    this.#lastTick = Math.max(this.#lastTick + this.#heartbeatMs, now - this.#heartbeatMs);
    const members = [...this.state.membership.ids()];
    this.#parts.knownLeader.tick(this.#heartbeatMs, members.length - 1);
    const roundTripMs = longestRoundTripMs(this.options.transport, this.state.membership.conf.voters);
    this.#parts.raft.reportRoundTrip(Math.floor(roundTripMs / this.#heartbeatMs));
    this.#parts.raft.tick();
    this.#parts.rollback.tick();
    const lagMs = this.#parts.diskLag.takeExcess();
    if (lagMs > 0) {
      this.note(`the disk of this member has fallen ${Math.round(lagMs)} ms behind those of a majority`);
      void this.#handOver();
    }
    this.#parts.proposals.expire(now);
    this.#parts.reads.tick(now);
    this.#parts.calls.tick(now);
    this.#parts.ages.tick(members, now);
    this.#parts.leases.tick();
    this.#parts.background.tick(now);
    this.#parts.upkeep.tick(now, this.leader !== 0n, this.#parts.knownLeader.leading);
    const { membership, disk } = this.state;
    this.#parts.trimmer
      .check(this.#parts.applier.writer.index, membership.conf, disk)
      .catch((error: Error) => this.#fail(error));
    this.#scheduleTick();
    this.wake();
  }

  #pump(): void {
    this.#pumping = false;
    this.#guard(() => {
      const { attempts, reads, outbox, applier, background } = this.#parts;
      if (!this.#isInstalling) attempts.flush();
      reads.flush(this.#clock.now());
      const goesOn = this.#takeReadies();
      outbox.flush();
      if (!goesOn) return;
      // Safety: a client may learn of a write before `run` returns.
      if (applier.canRun && !this.options.hasOneClient) this.#publish(undefined);
      applier.run();
      if (!this.#isUpToDateAlone) this.#publish(undefined);
      else if (!this.#isPublished) this.#publish(this.store.revision);
      background.pump();
      if (this.options.isArbiter) this.#resignAsArbiter();
      // Applying may have unblocked Raft, especially a configuration change.
      const goesOnStill = this.#takeReadies();
      outbox.flush();
      if (goesOnStill && (applier.canRun || background.hasWork)) this.wake();
    });
  }

  /**
   * Whether only this member acknowledges writes, and has applied those from before its start. A learner
   * counts as another member: it may apply and acknowledge an entry first.
   */
  get #isUpToDateAlone(): boolean {
    const { knownLeader, raft } = this.#parts;
    const { voters, votersOutgoing, learners } = this.state.membership.conf;
    const isAlone = voters.length === 1 && votersOutgoing.length === 0 && learners.length === 0;
    return isAlone && !this.#stopped && knownLeader.leading && this.store.appliedTerm === raft.head.term;
  }

  #publish(revision: number | undefined): void {
    this.#isPublished = revision !== undefined;
    this.options.publishRevision?.(revision);
  }

  /**
   * Whether a snapshot is being installed. No Ready may overtake it, and nothing more is applied to the state
   * that it replaces; `installed` wakes the loop again.
   */
  get #isInstalling(): boolean {
    return this.#parts.snapshots.isInstalling;
  }

  /** Processes Raft's Readies; false if that started, or waits for, a snapshot installation. */
  #takeReadies(): boolean {
    while (!this.#isInstalling) {
      const ready = this.#parts.raft.take();
      if (!ready) return true;
      this.#handle(ready);
    }
    return false;
  }

  #handle(ready: Ready): void {
    if (ready.softState) this.#parts.knownLeader.changed(ready.softState, this.#parts.raft.head.term);
    this.#parts.diskLag.took(ready, this.#parts.knownLeader.leading);
    if (ready.entries.length > 0) this.options.backup?.appended(ready.entries);
    for (const message of ready.messages) this.#send(message);
    for (const readState of ready.readStates) this.#parts.reads.confirmed(readState);
    const { snapshot } = ready;
    if (snapshot) {
      this.#parts.snapshots.install({ ...ready, snapshot });
      return;
    }
    // Send first: followers write in parallel with this member, and have the longer path.
    if (ready.entries.length > 0) this.#parts.outbox.flush();
    this.#parts.writer.write(ready);
    if (ready.committed.length > 0) this.#parts.applier.push(ready.committed);
    if (ready.readStates.length > 0) this.#parts.reads.applied(this.store.appliedIndex);
  }

  #send(message: Message): void {
    if (message.to === this.id) this.#parts.raft.step(message);
    else if (message.type === "snap") this.#sendSnapshot(message);
    else this.#parts.outbox.add(message.to, { kind: "raft", message });
  }

  #sendSnapshot(message: Message): void {
    const { state } = this;
    this.#parts.applier.writer.whenWritten(() => {
      if (!state.store.isAheadOfDisk) this.#parts.snapshots.send(message, state);
    });
  }

  #persisted(entries: readonly Entry[], messages: readonly Message[]): void {
    if (this.#stopped) return;
    this.#parts.raftLog.append(entries);
    if (entries.length > 0) this.#parts.diskLag.stable(entries[entries.length - 1]!.index);
    for (const message of messages) this.#send(message);
    this.wake();
  }

  /** A broken invariant stops the member: it must not keep running on a partly updated state. */
  #guard(run: () => void): void {
    if (this.#stopped) return;
    try {
      run();
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #applied(index: number): void {
    this.#parts.raft.applied(index);
    this.#moveSnapshotPoint();
    this.#parts.reads.applied(index);
  }

  #moveSnapshotPoint(): void {
    const { appliedIndex: index, appliedTerm: term } = this.store;
    this.#parts.raftLog.setSnapshotPoint({ index, term, conf: this.state.membership.conf });
  }

  #applyConf(entry: Entry, { membership }: AppliedState): void {
    const isGone = this.#parts.changes.apply(entry, membership);
    this.#connectPeers();
    if (!isGone) return;
    // The others learn of it from this member's last messages, where it led.
    this.#clock.setTimer(this.#heartbeatMs, () => {
      this.#fail(new CodedError("MEMBER_REMOVED", "this member was removed from the cluster"));
    });
  }

  #replaceState({ store, membership, disk, meta }: ArrivedSnapshot): void {
    const before = this.store;
    this.#parts.applier.replace({ store, membership, disk });
    this.#parts.leases.replace(store);
    this.#parts.proposals.skippedTo(meta.term);
    this.#connectPeers();
    before.watches.closeAll(kvError("UNAVAILABLE", { message: "the state was replaced by a snapshot" }));
  }

  #fail(error: Error): void {
    if (this.#stopped) return;
    this.#failure = error;
    // A Kv error with an unknown outcome: what was proposed may still be applied.
    this.#end(kvError("STOPPED", hasCode(error, "MEMBER_REMOVED") ? { message: error.message } : {}));
    this.options.failed(error);
  }

  #end(error: Error): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#publish(undefined);
    this.#timer?.cancel();
    this.#parts.applier.stop();
    this.#parts.outbox.flush();
    this.#parts.proposals.close(error);
    this.#parts.reads.close(error);
    this.#parts.calls.close(error);
    this.#parts.leases.follow();
    this.#parts.changes.close(error);
    this.#parts.snapshots.close();
    this.store.watches.closeAll(error);
    this.#parts.background.close();
  }
}
