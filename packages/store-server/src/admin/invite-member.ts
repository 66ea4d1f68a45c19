/** The operator's end of `quorate member invite`. */
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, messageOf } from "@quorate/base";
import type { Invitation, InviteRequest } from "../join/invitations.ts";
import type { AdminMember } from "./cluster-admin.ts";
import type { PeerAdmin } from "./peer-admin.ts";

/** An invitation, and where it can be redeemed. */
export interface InvitationWithUrls extends Invitation {
  readonly urls: readonly string[];
  /** The peer URL that a single member was moved to. */
  readonly movedTo?: string;
}

const LISTEN_ATTEMPTS = 20;
const LISTEN_RETRY_MS = 50;

/** Moves the member's peer URL, and back if it does not respond there. */
async function move(admin: PeerAdmin, member: AdminMember, url: string): Promise<void> {
  await admin.update(member.id, [url]);
  for (let attempt = 1; ; attempt++) {
    try {
      await admin.askMember({ ...member, peerUrls: [url] }, { op: "status" });
      return;
    } catch (error) {
      if (attempt === LISTEN_ATTEMPTS) {
        await admin.update(member.id, member.peerUrls);
        const fix = `restart it with --listen-peer-urls and run "quorate member update"`;
        throw new CodedError("UNAVAILABLE", `${messageOf(error)}: other machines can't reach it: ${fix}`);
      }
      await delay(LISTEN_RETRY_MS);
    }
  }
}

/** Creates the invitation at the first member that can. A single member on loopback is made reachable. */
export async function inviteMember(admin: PeerAdmin, request: InviteRequest): Promise<InvitationWithUrls> {
  const members = (await admin.members()).filter(({ name, isArbiter }) => name !== "" && !isArbiter);
  let failure: unknown = new CodedError("UNAVAILABLE", "no member has started yet");
  for (const member of members) {
    const invitation = (await admin
      .askMember(member, { op: "invite", ...request })
      .catch((error: unknown) => {
        failure = error;
      })) as Invitation | undefined;
    if (!invitation) continue;
    const { reachableUrl: movedTo } = invitation;
    if (movedTo !== undefined) {
      await move(admin, member, movedTo);
      return { ...invitation, urls: [movedTo], movedTo };
    }
    const inOrder = [member, ...members.filter((other) => other !== member)];
    return { ...invitation, urls: inOrder.flatMap(({ peerUrls }) => peerUrls) };
  }
  throw failure;
}
