/** Bugs that were once in the product and take one of the scenarios: each mutant takes its fix back. */
import { edit, type Mutant } from "./mutant.ts";

const WITHOUT_RESOLVER = edit(
  "replica/src/peers/socket-peer-transport.ts",
  "new HostResolver(network, clock).lookup",
  "network.lookup",
);

/** All of them. */
export const SCENARIO_MUTANTS: readonly Mutant[] = [
  {
    name: "anonymous-write-unchecked",
    scenario: "auth-changes",
    about: "a write without a caller is not authorized when it is applied, if its member saw auth as off",
    edits: [
      edit(
        "etcd-api/src/auth/access-check.ts",
        "return caller === ANONYMOUS ? AS_ANONYMOUS : { caller };",
        "return this.isOn ? { caller } : NO_OPTIONS;",
      ),
    ],
  },
  {
    name: "read-authorized-before-barrier",
    scenario: "auth-changes",
    about: "a linearizable read is authorized by the state that its member had before the read barrier",
    edits: [
      edit(
        "etcd-api/src/kv/kv-service.ts",
        "rangeRequest(message);\n",
        "rangeRequest(message);\nthis.#access.checkRead(call, request.key, request.rangeEnd);\n",
      ),
      edit(
        "etcd-api/src/kv/kv-service.ts",
        "this.#access.checkRead(call, request.key, request.rangeEnd);\n    return yield* untilCancelled",
        "return yield* untilCancelled",
      ),
      edit("etcd-api/src/kv/kv-service.ts", "this.#access.checkRead(call, request.key);\n", ""),
    ],
  },
  {
    name: "admin-authorized-locally",
    scenario: "auth-changes",
    about: "a change of auth is authorized only by the state of the member that is asked",
    edits: [
      edit(
        "etcd-api/src/auth/access-check.ts",
        "await this.#barrier(call);\n    this.checkAdmin(call);",
        "this.checkAdmin(call);",
      ),
      edit(
        "etcd-api/src/auth/access-check.ts",
        'propose({ op: "as-user", caller: this.callerOf(call), command }',
        'propose(this.isOn ? { op: "as-user", caller: this.callerOf(call), command } : command',
      ),
    ],
  },
  {
    name: "token-refused-while-behind",
    scenario: "auth-changes",
    about: "a member that lags refuses the token of a user that it does not know yet",
    edits: [
      edit(
        "etcd-api/src/auth/access-check.ts",
        "if (claims.revision > this.#backend.store().auth.revision)",
        "if (false)",
      ),
    ],
  },
  {
    name: "only-last-read-try-counts",
    scenario: "high-latency",
    sizes: { roundTripMs: 330 },
    about: "a ReadIndex round is asked again after 200 ms, and the response to an earlier try is dropped",
    edits: [edit("replica/src/read-barrier.ts", "triesSince >= this.#tries.length", "triesSince > 0")],
  },
  {
    name: "stall-counts-against-leases",
    scenario: "stalled-apply",
    about: "time in which the leader stood still counts against leases whose renewals waited for it",
    edits: [
      edit(
        "replica/src/leader/lease-clock.ts",
        "return Math.min(now, this.#tickedAt + this.#gapMsMax) - this.#stalledMs;",
        "return now;",
      ),
    ],
  },
  {
    name: "ready-before-catching-up",
    scenario: "lagging-restart",
    about: "a restarted member serves clients as soon as it knows a leader",
    edits: [edit("replica/src/until-published.ts", " && (await hasCaughtUp(replica))", "")],
  },
  {
    name: "match-index-never-lowered",
    scenario: "older-copy",
    about:
      "a follower that has lost acknowledged entries says nothing, and the leader never sends them again",
    edits: [
      edit("raft/src/step-follower.ts", "core.lostIndex = commit;", "core.lostIndex = 0;"),
      edit(
        "raft/src/progress.ts",
        "if (rejected === this.match) this.match = 0;",
        "if (rejected === this.match) return false;",
      ),
    ],
  },
  {
    name: "one-disk-raises-alarm",
    scenario: "low-disk-space",
    about: "one nearly full disk raises the NOSPACE alarm although a majority has room",
    edits: [edit("replica/src/upkeep/space-quorum.ts", "hasRoom) >= 1", "hasRoom) >= 2")],
  },
  {
    name: "alarm-outlives-member",
    scenario: "low-disk-space",
    about: "only the member that raised a NOSPACE alarm ends it",
    edits: [edit("replica/src/upkeep/space-quorum.ts", "if (this.#isEnding) return;", "return;")],
  },
  {
    name: "part-of-frame-is-silence",
    scenario: "low-bandwidth",
    about: "heartbeats wait behind a large entry, and part of a frame does not count as hearing the leader",
    edits: [
      edit("replica/src/peers/peer-inbound.ts", "this.#options.handlers.receiving?.(from);", ";"),
      edit("replica/src/peers/peer-channel.ts", "!main.isCongested", "true"),
    ],
  },
  {
    name: "lookup-within-connect-timeout",
    scenario: "slow-dns",
    about: "each connection attempt makes its own lookup, which counts against its one second",
    edits: [
      WITHOUT_RESOLVER,
      edit("replica/src/peers/peer-link.ts", "deadline.timed(network.lookup)", "network.lookup"),
    ],
  },
  {
    name: "lookups-pile-up",
    scenario: "failing-dns",
    about: "each attempt to reach a dead name begins a new lookup, and those of live names wait behind them",
    edits: [WITHOUT_RESOLVER],
  },
  {
    name: "digest-unchecked",
    scenario: "damaged-state",
    about: "a start takes the records that it can read for the whole state",
    edits: [edit("mvcc/src/load-state.ts", "if (damage) throw stateDamage(disk, damage);", "")],
  },
];
