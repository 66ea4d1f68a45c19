/**
 * One garbage collection after a thread has started. Loading modules leaves an idle member's heap larger than
 * its live data, and V8 does not collect until there is work. It pauses the thread once, for 40 ms (the
 * replica) to 140 ms (the API server), and shrinks its young generation.
 */
import { getHeapStatistics } from "node:v8";

/** Bound: the pause grows with the heap. A larger one holds cached objects, and little would be gained. */
const HEAP_BYTES_MAX = 96 << 20;

/** Never fails: a Node that was built without the inspector keeps its garbage a little longer. */
export async function giveBackMemory(): Promise<void> {
  if (getHeapStatistics().used_heap_size > HEAP_BYTES_MAX) return;
  try {
    const { Session } = await import("node:inspector");
    const session = new Session();
    session.connect();
    // The collection runs in its own task, which closing the session would cancel.
    await new Promise((resolve) => session.post("HeapProfiler.collectGarbage", resolve));
    session.disconnect();
  } catch {
    // A failure only costs memory.
  }
}
