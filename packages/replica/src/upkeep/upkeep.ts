/**
 * A member's periodic maintenance: publishing its attributes, learner promotion, auto-compaction, disk space
 * monitoring and the corruption check.
 */
import type { KvHash, Store } from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import type { LogCommand } from "../codec/command-codec.ts";
import type { LeaderCall } from "../leader/leader-calls.ts";
import { MemberReports } from "../members/member-reports.ts";
import { SelfPromotion } from "../members/self-promotion.ts";
import type { ReplicaOptions } from "../replica-options.ts";
import type { Scheduler } from "../scheduler.ts";
import type { AppliedState } from "../state/applier.ts";
import { AutoCompactor } from "./auto-compactor.ts";
import { CorruptionCheck, type MemberHash } from "./corruption-check.ts";
import { SpaceGuard } from "./space-guard.ts";
import { SpaceQuorum } from "./space-quorum.ts";
import { SpaceReclaimer } from "./space-reclaimer.ts";
import { SpaceReport } from "./space-report.ts";

/** From this share of the quota on, the member warns. */
const QUOTA_WARNING = { share: 0.8, everyMs: 600_000 } as const;
/** Bound: a backup whose client has stalled pins history, and the quota does not apply meanwhile. */
const PINNED_QUOTA_USE_MAX = 2;

/** What the upkeep needs of the replica. */
export interface UpkeepOptions {
  readonly options: ReplicaOptions;
  readonly state: () => AppliedState;
  readonly propose: (command: LogCommand) => Promise<unknown>;
  readonly barrier: () => Promise<void>;
  /** Calls the leader, or `target` if given. */
  readonly ask: (call: LeaderCall, target?: MemberId) => Promise<unknown>;
  readonly note: (line: string) => void;
  /** Total bytes of entries written to the log. */
  readonly writtenBytes: () => number;
  readonly now: number;
}

/** The upkeep of one member. */
export class Upkeep {
  readonly spaceQuorum: SpaceQuorum;
  readonly #options: UpkeepOptions;
  readonly #spaceReport: SpaceReport;
  readonly #reports: MemberReports;
  readonly #promotion: SelfPromotion | undefined;
  readonly #compactor: AutoCompactor | undefined;
  readonly #space: SpaceGuard | undefined;
  readonly #reclaimer: SpaceReclaimer;
  readonly #corruption: CorruptionCheck;
  #nextQuotaWarningAt = 0;

  constructor(upkeep: UpkeepOptions) {
    this.#options = upkeep;
    const { options, state, propose, ask, note, now } = upkeep;
    const { id: self } = options;
    this.#space = options.diskSpace ? new SpaceGuard(options.diskSpace) : undefined;
    this.#reclaimer = new SpaceReclaimer({ state, isShort: () => this.isShortOfSpace, note });
    this.spaceQuorum = new SpaceQuorum({
      self,
      now: () => options.clock.now(),
      state,
      isConnected: (member) => options.transport.isConnected(member),
      propose,
      note,
    });
    this.#spaceReport = new SpaceReport({ callLeader: ask, changed: () => this.#reports.tick(), note });
    this.#reports = new MemberReports({
      self,
      name: options.name,
      clientUrls: options.clientUrls,
      isArbiter: options.isArbiter ?? false,
      directoryId: options.directoryId ?? 0n,
      diskNeedsAlarm: () => this.#spaceReport.needsAlarm,
      state,
      propose,
      barrier: upkeep.barrier,
    });
    this.#promotion = options.promoteWhenReady
      ? new SelfPromotion({ self, membership: () => state().membership, ask, note })
      : undefined;
    const compact = (revision: number) => propose({ op: "compact", revision });
    const revision = () => state().store.revision;
    this.#compactor = options.autoCompaction
      ? new AutoCompactor({ keep: options.autoCompaction, revision, compact, note }, now)
      : undefined;
    this.#corruption = new CorruptionCheck(
      {
        self,
        others: () =>
          state()
            .membership.list()
            .map(({ id }) => id)
            .filter((id) => id !== self),
        ownHash: (at) => this.hash(at),
        hashOf: async (member, at) => (await ask({ op: "hash-kv", revision: at }, member)) as KvHash,
        alarm: (member) => propose({ op: "alarm", alarm: "corrupt", member, raised: true }),
        note,
        everyMs: options.corruptCheckMs ?? 0,
      },
      now,
    );
  }

  /** Whether the disk is nearly full. */
  get isShortOfSpace(): boolean {
    return this.#space?.isShort === true;
  }

  /** Does what is due. */
  tick(now: number, hasLeader: boolean, isLeading: boolean): void {
    this.#space?.tick(now, this.#options.writtenBytes());
    const { store } = this.#options.state();
    if (this.isShortOfSpace || store.quotaUse > PINNED_QUOTA_USE_MAX) store.endCopies();
    this.#reclaimer.tick();
    this.#warnOfQuota(now);
    this.spaceQuorum.tick(isLeading);
    if (!hasLeader) return;
    this.#spaceReport.tick(now, this.isShortOfSpace);
    this.#reports.tick();
    this.#promotion?.tick(now);
    this.#compactor?.tick(now, isLeading);
    this.#corruption.tick(now, isLeading);
  }

  #warnOfQuota(now: number): void {
    const { quotaUse } = this.#options.state().store;
    if (quotaUse < QUOTA_WARNING.share || now < this.#nextQuotaWarningAt) return;
    this.#nextQuotaWarningAt = now + QUOTA_WARNING.everyMs;
    this.#options.note(
      `the store is at ${Math.floor(quotaUse * 100)} % of its quota, above which it rejects growth: ` +
        "raise --quota-backend-bytes, or compact more often",
    );
  }

  /** The hash of this member's data at a revision, 0: the newest; yields between slices. */
  hash(revision: number): Promise<KvHash> {
    const { options, state } = this.#options;
    return hashInTurns(state().store, revision, options.scheduler);
  }

  /** Every member's hash, for a comparison. */
  compare(): Promise<readonly MemberHash[]> {
    return this.#corruption.compare();
  }
}

async function hashInTurns(store: Store, revision: number, scheduler: Scheduler): Promise<KvHash> {
  const walk = store.hashKv(revision);
  for (;;) {
    const step = walk.next();
    if (step.done) return step.value;
    await new Promise<void>((resolve) => scheduler.soon(resolve));
  }
}
