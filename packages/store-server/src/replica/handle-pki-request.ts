/** The admin requests that need the member's CA keys: invitations and CA rotation. */
import { CodedError } from "@quorate/base";
import { applyRotation, type CaRotation, endRotation, findRotation } from "@quorate/cluster-pki/ca-rotation";
import { casOf, getCa } from "@quorate/cluster-pki/pki-folder";
import type { Replica } from "@quorate/replica";
import { createInvitation, type Invitation, type InviteRequest } from "../join/invitations.ts";
import type { PkiSettings } from "./replica-settings.ts";

/** A `ca-rotation` without `apply` or `end` only reads. */
export type PkiRequest =
  | ({ readonly op: "invite" } & InviteRequest)
  | { readonly op: "ca-rotation"; readonly apply?: CaRotation; readonly end?: boolean };

/** The certificates of a running member. */
export interface MemberPki extends PkiSettings {
  /** Resolves once all listeners use the files as they are now. */
  readonly reload: () => Promise<unknown>;
}

/** Rotation steps run one at a time: each reads files that another one writes. */
let lastStep: Promise<unknown> = Promise.resolve();

/** Resolves with the invitation, or with the rotation in progress (null: none). */
export async function handlePkiRequest(
  replica: Replica,
  request: PkiRequest,
  pki: MemberPki | undefined,
): Promise<Invitation | CaRotation | null> {
  if (!pki) {
    const why = 'this needs the peer certificates that "quorate serve" or "quorate certs" generates';
    throw new CodedError("NO_AUTHORITY", `${why}: with your own, use your CA and "quorate member add"`);
  }
  if (request.op === "invite") return createInvitation(replica, pki, request);
  const step = lastStep.then(async () => {
    for (const name of casOf(replica.options.isArbiter ?? false)) await getCa(pki.folder, name);
    if (request.apply) {
      await applyRotation(pki.folder, replica.options.name, request.apply);
      await pki.reload();
      replica.note(`CA rotation: the phase ${request.apply.phase} is applied`);
    }
    if (request.end) await endRotation(pki.folder);
    return (await findRotation(pki.folder)) ?? null;
  });
  lastStep = step.catch(() => {});
  return step;
}
