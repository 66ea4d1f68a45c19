/**
 * Flags don't change where the other members reach a member that has data; only the membership does. A start
 * with other peer URLs says so.
 */
import { hasCode } from "@quorate/base";
import type { Replica } from "@quorate/replica";

/** Logs a line if the membership has other peer URLs for the member than `advertised`. Never rejects. */
export async function notePeerUrlChange(replica: Replica, advertised: readonly string[]): Promise<void> {
  const given = textOf(advertised);
  const findOther = (): string | undefined => {
    const own = replica.state.membership.find(replica.id);
    return own && textOf(own.peerUrls) !== given ? textOf(own.peerUrls) : undefined;
  };
  if (findOther() === undefined) return;
  // They may have been updated while it was down. If not, the leader may be unable to reach it at all.
  const error = await replica.barrier().catch((error: unknown) => error);
  const known = findOther();
  if (known === undefined || hasCode(error, "STOPPED")) return;
  replica.note(
    `the cluster has the peer URLs ${known} for this member, not ${given} of its flags: ` +
      "correct --initial-advertise-peer-urls, or to change them run " +
      `"quorate member update ${replica.options.name} --new-peer-urls ${given}"`,
  );
}

function textOf(urls: readonly string[]): string {
  return [...urls].sort().join();
}
