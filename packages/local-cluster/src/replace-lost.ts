/** `quorate cluster --replace-lost`: replaces members that have lost their data. */
import { hasCode, messageOf } from "@quorate/base";
import { openAdmin } from "./admin/admin-flags.ts";
import type { LocalCluster } from "./local-cluster.ts";
import { hasLostData, replaceLocalMember } from "./replace-local-member.ts";

/** Replaces them from now on, whenever the others have a quorum, and reports it. */
export function replaceLostMembers(
  cluster: LocalCluster,
  say: (line: string) => void,
  sayTrouble: (line: string) => void,
): void {
  cluster.on("failed", (name, _message, code) => {
    if (!hasLostData(code)) return;
    replace(cluster, name).then(
      () => say(`${name} starts anew and gets its data from the others`),
      (error: unknown) => {
        // There is no quorum, which has been reported already.
        if (!hasCode(error, "CLUSTER_NOT_STARTED"))
          sayTrouble(`${name} can't be replaced: ${messageOf(error)}`);
      },
    );
  });
}

async function replace(cluster: LocalCluster, name: string): Promise<void> {
  await cluster.untilReady();
  const admin = await openAdmin({ dataDir: cluster.dataDirectory });
  try {
    await replaceLocalMember(cluster.layout, name, admin);
  } finally {
    admin.close();
  }
  cluster.getMember(name).start();
}
