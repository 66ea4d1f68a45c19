/**
 * Puts a fresh member in the place of one of a local cluster that is dead or has lost its data: same name,
 * same ports, an empty directory. What the old directory still holds is moved aside; both it and the
 * membership stay as they are where the cluster refuses the change.
 */
import { rename } from "node:fs/promises";
import { CodedError } from "@quorate/base";
import type { AdminMember, ClusterAdmin } from "@quorate/store-server/cluster-admin";
import type { ClusterLayout } from "./cluster-layout.ts";
import { setAside } from "./set-aside.ts";

/** Codes of members that can't run because their data is not theirs any more. */
const LOST_DATA: ReadonlySet<string> = new Set(["CANNOT_JOIN", "DIRECTORY_REPLACED"]);

/** Whether a new member in its place would mend what keeps this one down. */
export function hasLostData(failureCode: string | undefined): boolean {
  return failureCode !== undefined && LOST_DATA.has(failureCode);
}

/**
 * The member is to be started afterwards. Resolves with it, and where the old data lies now. Throws
 * DIRECTORY_LOCKED where it runs.
 */
export async function replaceLocalMember(
  layout: ClusterLayout,
  name: string,
  admin: ClusterAdmin,
): Promise<{ readonly member: AdminMember; readonly aside: string | undefined }> {
  const place = layout.members.find((member) => member.name === name);
  if (!place) {
    const known = layout.members.map((member) => member.name).join(", ");
    throw new CodedError("MEMBER_NOT_FOUND", `no member is called ${name}: there are ${known}`);
  }
  const aside = await setAside(place.dataDirectory, "replace");
  try {
    const members = await admin.members();
    // Its name is known only once it has started: the place tells it too.
    const old = members.find(({ peerUrls }) => peerUrls.includes(place.peerUrl));
    // What was begun before is gone on with.
    const isWaiting = old?.name === "";
    const member = !old
      ? await admin.add([place.peerUrl], true)
      : isWaiting
        ? old
        : await admin.replace(old.id, [place.peerUrl], true);
    return { member, aside };
  } catch (error) {
    if (aside) await rename(aside, place.dataDirectory);
    throw error;
  }
}
