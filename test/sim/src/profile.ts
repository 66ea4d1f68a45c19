/**
 * What a seed makes of a run: each seed turns on its own choice of faults and sizes (swarm testing), so
 * that every combination comes up, the quiet ones too.
 */
import type { Random } from "@quorate/base";
import { RAFT_DEFAULTS } from "@quorate/raft";

/** The kinds of faults; each is on or off for a whole run. */
export const FAULTS = [
  "crash",
  "power-loss",
  "crash-in-io",
  "pause",
  "partition",
  "one-way",
  "loss",
  "reorder",
  "slow-disk",
  "full-disk",
  "sync-error",
  "rot",
  "spoiled-snapshot",
  "transfer",
  "membership",
  "wall-jump",
  "figure-8",
  "shifting-majority",
  "frozen-leader",
  "stall",
  "late-snapshot",
] as const;

/** One kind of fault. */
export type Fault = (typeof FAULTS)[number];

/** Faults of several steps with expectations of their own; `scenario/scenarios.ts` has their steps. */
export const SCENARIOS = [
  "high-latency",
  "low-bandwidth",
  "slow-dns",
  "failing-dns",
  "auth-changes",
  "low-disk-space",
  "lagging-restart",
  "older-copy",
  "damaged-state",
  "stalled-apply",
] as const;

/** One scenario. */
export type Scenario = (typeof SCENARIOS)[number];

/** Copied, because each run writes its own limits over the product's. */
const PRODUCT_RAFT_LIMITS = { ...RAFT_DEFAULTS };

/** The sizes and faults of one run. */
export interface Profile {
  readonly members: number;
  readonly clients: number;
  readonly operations: number;
  readonly keys: number;
  readonly watchers: number;
  readonly faults: ReadonlySet<Fault>;
  /** Never drawn. With any of them the members run the real peer transport and the etcd API. */
  readonly scenarios: readonly Scenario[];
  /** Of `high-latency`; absent: it draws one. */
  readonly roundTripMs?: number;
  /** Mean simulated milliseconds between faults. */
  readonly faultEveryMs: number;
  /** Simulated milliseconds that a client rests between calls, at most. */
  readonly restMs: number;
  readonly trimEntries: number;
  readonly keptEntries: number;
  readonly segmentBytes: number;
  readonly preallocateBytes: number;
  /** The fastest clock runs at this rate, the slowest at its inverse. */
  readonly drift: number;
  readonly valueBytes: number;
  /** How often a client goes to another member for its next call. */
  readonly whim: number;
  /** How often the leader compares the members' data; 0: never. */
  readonly corruptCheckMs: number;
  /** Revisions kept by compaction without being asked; 0: none is. */
  readonly keptRevisions: number;
  /** Whether changes of the members that would endanger the majority are refused. */
  readonly strictReconfigCheck: boolean;
  /** How many members, of the lowest ids, have a fixed election timeout; the others measure theirs. */
  readonly fixedTimeouts: number;
  /** Never drawn: the ID of the member that is an arbiter. */
  readonly arbiter?: number;
  /** Raft's limits, so small at times that every one of them is met. */
  readonly raft: {
    readonly entryBytesMax: number;
    readonly inflightMessagesMax: number;
    readonly uncommittedBytesMax: number;
    readonly committedBytesMax: number;
  };
}

/** What a caller fixes whatever the seed says. */
export type ProfileOverrides = Partial<Omit<Profile, "faults">> & { readonly faults?: readonly Fault[] };

function choose<T>(random: Random, values: readonly T[]): T {
  return values[random.int(values.length)]!;
}

/** The run of a seed's random source. */
export function profileOf(random: Random, overrides: ProfileOverrides = {}): Profile {
  const chance = choose(random, [0.15, 0.35, 0.6]);
  const drawn = new Set<Fault>(FAULTS.filter(() => random.next() < chance));
  const profile = {
    members: choose(random, [3, 3, 3, 5]),
    clients: 2 + random.int(7),
    operations: 1000,
    keys: 2 + random.int(8),
    watchers: random.int(4),
    faultEveryMs: choose(random, [150, 400, 1000]),
    restMs: choose(random, [5, 25, 80]),
    trimEntries: choose(random, [20, 60, 200, 2000]),
    keptEntries: choose(random, [5, 20, 100]),
    segmentBytes: choose(random, [4096, 16_384, 65_536]),
    preallocateBytes: choose(random, [1024, 4096, 16_384]),
    drift: choose(random, [1, 1.0005, 1.05]),
    valueBytes: choose(random, [8, 60, 700, 2000]),
    whim: choose(random, [0.05, 0.3, 0.8]),
    corruptCheckMs: choose(random, [0, 300, 3000]),
    keptRevisions: choose(random, [0, 0, 40]),
    strictReconfigCheck: random.int(2) === 0,
    fixedTimeouts: choose(random, [0, 0, 0, 1, 2, 99]),
    raft: {
      entryBytesMax: choose(random, [1, 300, 1 << 20]),
      inflightMessagesMax: choose(random, [1, 3, 256]),
      uncommittedBytesMax: choose(random, [500, 64 << 20, 64 << 20]),
      committedBytesMax: choose(random, [1, 1000, 8 << 20]),
    },
  };
  const { faults, scenarios = [], ...rest } = overrides;
  if (scenarios.length === 0)
    return { ...profile, ...rest, scenarios, faults: faults ? new Set(faults) : drawn };
  // Half of the seeds have no other fault, so that the scenarios' expectations of availability are checked.
  const others = new Set(faults ?? (random.int(2) === 0 ? [] : drawn));
  // Scenarios last minutes, so calls and other faults are further apart.
  const paced = { restMs: choose(random, [500, 2000]), faultEveryMs: choose(random, [2000, 5000]) };
  const defaultFlags = others.size === 0 ? { raft: PRODUCT_RAFT_LIMITS, fixedTimeouts: 0 } : undefined;
  return { ...profile, ...paced, ...defaultFlags, ...rest, scenarios, faults: others };
}
