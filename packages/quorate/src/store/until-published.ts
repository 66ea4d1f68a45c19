/** When a member may serve etcd's clients: as in etcd, not from the state that it had before its start. */
import { setTimeout as delay } from "node:timers/promises";
import type { Replica } from "@quorate/replica";

const POLL_MS = 10;

/**
 * Resolves when the cluster knows this member's name and client URLs, and the member has applied every write
 * that was acknowledged before its start. Stays pending while there is no quorum.
 */
export async function untilPublished(replica: Replica): Promise<void> {
  const { name, clientUrls } = replica.options;
  const wanted = clientUrls.join();
  for (;;) {
    const own = replica.state.membership.find(replica.id);
    const isPublished = own?.name === name && own.clientUrls.join() === wanted;
    // Safety: a restarted member finds its name in its old state; only the barrier shows that it is current.
    if (isPublished && replica.leader !== 0n && (await hasCaughtUp(replica))) return;
    await delay(POLL_MS, undefined, { ref: false });
  }
}

function hasCaughtUp(replica: Replica): Promise<boolean> {
  return replica.barrier().then(
    () => true,
    () => false,
  );
}
