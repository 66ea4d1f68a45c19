/**
 * Replaces a local cluster's member that is dead or has lost its data: same name, same ports, an empty
 * directory. The old directory is moved aside; it and the membership stay unchanged if the cluster rejects
 * the change.
 */
import { rename } from "node:fs/promises";
import { CodedError } from "@quorate/base";
import type { AdminMember, ClusterAdmin } from "@quorate/store-server/cluster-admin";
import type { ClusterLayout } from "./cluster-layout.ts";
import { setAside } from "./set-aside.ts";

/** Error codes of members that can't run because their data is lost or no longer valid. */
const LOST_DATA: ReadonlySet<string> = new Set(["CANNOT_JOIN", "DIRECTORY_REPLACED"]);

/** Whether replacing the member would fix its failure. */
export function hasLostData(failureCode: string | undefined): boolean {
  return failureCode !== undefined && LOST_DATA.has(failureCode);
}

/**
 * The caller starts the member afterwards. Resolves with it and the new path of the old data. Throws
 * DIRECTORY_LOCKED if it is running.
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
    // A member has a name only once it has started, so its peer URL is matched too.
    const old = members.find(({ peerUrls }) => peerUrls.includes(place.peerUrl));
    // Resumes an interrupted replacement.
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
