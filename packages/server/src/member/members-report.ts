/** The status of all members for the live page, fetched from their peer URLs. */

import { readTls } from "@quorate/cluster-pki/read-pem";
import { PeerAdmin } from "@quorate/store-server/peer-admin";
import type { MemberOptions } from "./member-options.ts";

/** JSON; ids are hexadecimal. Authenticates with the member's peer certificate. */
export async function membersReport({ advertiseUrls, tls }: MemberOptions["peers"]): Promise<string> {
  const admin = new PeerAdmin({ peerUrls: advertiseUrls, tls: tls && (await readTls(tls, "peer-")) });
  try {
    const members = await admin.status();
    return JSON.stringify(members, (_key, value) => (typeof value === "bigint" ? value.toString(16) : value));
  } finally {
    admin.close();
  }
}
