/**
 * One garbage collection after a thread has started. Loading modules leaves an idle member's heap larger than
 * its live data, and V8 does not collect until there is work. It pauses the thread once, for 40 ms (the
 * replica) to 140 ms (the API server), and shrinks its young generation.
 */

/** Never fails: a Node that was built without the inspector keeps its garbage a little longer. */
export async function giveBackMemory(): Promise<void> {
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
