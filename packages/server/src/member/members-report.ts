/** How the members of a cluster are, as the live page shows it: each is asked at its peer URL. */

import { readTls } from "@quorate/cluster-pki/read-pem";
import { PeerAdmin } from "@quorate/store-server/peer-admin";
import type { MemberOptions } from "./member-options.ts";

/** JSON; ids are hexadecimal. The member's own certificate is what the others know it by. */
export async function membersReport({ advertiseUrls, tls }: MemberOptions["peers"]): Promise<string> {
  const admin = new PeerAdmin({ peerUrls: advertiseUrls, tls: tls && (await readTls(tls, "peer-")) });
  try {
    const members = await admin.status();
    return JSON.stringify(members, (_key, value) => (typeof value === "bigint" ? value.toString(16) : value));
  } finally {
    admin.close();
  }
}
