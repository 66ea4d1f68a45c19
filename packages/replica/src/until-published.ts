/** When a member may serve etcd's clients: as in etcd, not from the state that it had before its start. */
import { setTimeout as delay } from "node:timers/promises";
import type { Replica } from "./replica.ts";

const POLL_MS = 10;

/**
 * Resolves when the cluster knows this member's name and client URLs, and the member has applied every write
 * that was acknowledged before its start. Stays pending while there is no quorum. The simulator
 * passes a `sleep` of its own; the default keeps no process alive.
 */
export async function untilPublished(
  replica: Replica,
  sleep = (ms: number): Promise<void> => delay(ms, undefined, { ref: false }),
): Promise<void> {
  const { name, clientUrls } = replica.options;
  const wanted = clientUrls.join();
  for (;;) {
    const own = replica.state.membership.find(replica.id);
    const isPublished = own?.name === name && own.clientUrls.join() === wanted;
    // Safety: a restarted member finds its name in its old state; only the barrier shows that it is current.
    if (isPublished && replica.leader !== 0n && (await hasCaughtUp(replica))) return;
    await sleep(POLL_MS);
  }
}

function hasCaughtUp(replica: Replica): Promise<boolean> {
  return replica.barrier().then(
    () => true,
    () => false,
  );
}
