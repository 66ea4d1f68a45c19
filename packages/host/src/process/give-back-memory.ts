/**
 * One collection of a thread's garbage once it has started. Loading the modules leaves the heap of a member
 * that then idles larger than what it holds, and V8 sees no reason to collect until there is work.
 * It stops the thread once, for 40 ms (the replica) to 140 ms (the API), and shrinks its young generation.
 */

/** Never fails: a Node that was built without the inspector keeps its garbage a little longer. */
export async function giveBackMemory(): Promise<void> {
  try {
    const { Session } = await import("node:inspector");
    const session = new Session();
    session.connect();
    // It is done in a task of its own, which a session that ends would take with it.
    await new Promise((resolve) => session.post("HeapProfiler.collectGarbage", resolve));
    session.disconnect();
  } catch {
    // What can't be given back is only memory.
  }
}
