/**
 * Faults that were found by using the product. Most were in an adapter or a tool that the simulator does not
 * run: the same mistake is made here in the code that it does run.
 */
import { edit, type Mutant } from "./mutant.ts";

const EARLY_SNAPSHOTS = { trimEntries: 20, keptEntries: 5, restMs: 80 };

/** All of them. */
export const FIELD_MUTANTS: readonly Mutant[] = [
  {
    // LevelDB did it beside an open reader.
    name: "dropped-record-returns",
    faults: ["crash"],
    sizes: { restMs: 80, faultEveryMs: 1500, keys: 9, corruptCheckMs: 300 },
    about: "a compaction drops a deletion and leaves the put before it, which counts again after a restart",
    edits: [
      edit(
        "mvcc/src/store.ts",
        "this.#delete(revisionKey(main, sub));",
        "if (this.records.stored(main, sub)[0] === 1) this.#delete(revisionKey(main, sub));",
      ),
    ],
  },
  {
    // A backup had a hole after it.
    name: "short-write-trusted",
    faults: ["crash"],
    sizes: { valueBytes: 2000, faultEveryMs: 1500 },
    about: "a write that the disk has taken in part counts as whole",
    edits: [
      edit(
        "disk/src/write-ahead-log.ts",
        "file.write(position, frame)",
        "file.write(position, frame.subarray(0, 2048))",
      ),
    ],
  },
  {
    // New keys and certificates were gone after a power cut.
    name: "rename-unsynced",
    faults: ["power-loss"],
    sizes: { segmentBytes: 4096, trimEntries: 2000, faultEveryMs: 1000 },
    about: "the folder is not synced after a new file got its name",
    edits: [
      edit(
        "disk/src/write-ahead-log.ts",
        "    await this.#fs.syncFolder(folder);\n    this.#file =",
        "    this.#file =",
      ),
    ],
  },
  {
    // The take-over of an etcd's directory did it.
    name: "revision-of-last-put",
    faults: ["crash"],
    sizes: { restMs: 80, faultEveryMs: 1000 },
    about: "a state whose last write was a deletion opens at an earlier revision",
    edits: [
      edit("mvcc/src/load-state.ts", 'Math.max(lastRevision, number("revision"))', "lastRevision"),
      edit("mvcc/src/load-state.ts", "  return main;", "  return header.tombstone ? main - 1 : main;"),
    ],
  },
  {
    // An import lost the leases of the keys that it copied.
    name: "copy-without-leases",
    faults: ["late-snapshot"],
    sizes: EARLY_SNAPSHOTS,
    about: "a copy of the state lacks its leases, and its digest is not checked",
    edits: [
      edit("mvcc/src/load-state.ts", "if (damage) throw stateDamage(disk, damage);", ""),
      edit(
        "replica/src/snapshots/snapshot-codec.ts",
        "w.bytes(key);",
        "if (key[0] === 0x6c) continue;\nw.bytes(key);",
      ),
    ],
  },
  {
    // HTTP/2 carried out requests that its GOAWAY had called untouched.
    name: "refused-and-carried-out",
    faults: ["transfer"],
    about: "a request that is refused is carried out all the same, and its sender repeats it",
    edits: [
      edit(
        "replica/src/proposals/proposal-attempts.ts",
        "const isOurs =",
        'if (sequence % 50 === 0) send(from, { kind: "refused", session, sequence });\nconst isOurs =',
      ),
    ],
  },
  {
    name: "progress-before-start",
    faults: ["partition"],
    sizes: { watchers: 3 },
    about: "a member that lags sends a watch a progress notification from before its start revision",
    edits: [edit("mvcc/src/watch-hub.ts", "if (revision >= watcher.next - 1) watcher.sink", "watcher.sink")],
  },
];
