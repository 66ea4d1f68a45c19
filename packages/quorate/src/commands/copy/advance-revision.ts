/**
 * Moves the revision of a copy's target past the source's, so that no client sees a revision go back. etcd's
 * API can only do that by writes, one a revision, which limits the gap that can be closed.
 */
import { hasCode } from "@quorate/base";
import type { Kv, Revision } from "@quorate/mvcc";
import { isPassing } from "./batch-writer.ts";

/** Bound: the writes that a copy spends on this by default. */
export const REVISION_GAP_MAX = 200_000;
const SCRATCH = { key: Buffer.from("quorate/copy-revision"), value: Buffer.alloc(0) };
const WRITES_AT_ONCE = 512;

/** Which revision to reach, and at what cost. */
export interface AdvanceOptions {
  readonly revision: Revision;
  readonly gapMax: number;
  readonly signal: AbortSignal | undefined;
  readonly progress: (done: number, total: number) => void;
}

/** Does nothing if the target is there already, or too far behind. */
export async function advanceRevision(target: Kv, options: AdvanceOptions): Promise<void> {
  const { revision, gapMax, signal, progress } = options;
  const start = await target.barrier();
  const isNeeded = start < revision && revision - start <= gapMax;
  for (let now = start; isNeeded && now < revision; now = await target.barrier()) {
    signal?.throwIfAborted();
    progress(now - start, revision - start);
    const count = Math.min(WRITES_AT_ONCE, revision - now);
    await Promise.all(Array.from({ length: count }, () => target.put(SCRATCH))).catch((error: unknown) => {
      if (!isPassing(error)) throw error;
    });
  }
  // Also what an interrupted run has left.
  await target.deleteRange({ key: SCRATCH.key });
}

/**
 * Compacts, so that a watch from a revision of the source is told to relist. The target's history is
 * unrelated to it, and after `--replace` has a deletion of every key.
 */
export async function dropHistory(target: Kv, revision: Revision): Promise<void> {
  await target.compact({ revision }).catch((error: unknown) => {
    if (!hasCode(error, "COMPACTED")) throw error;
  });
}
