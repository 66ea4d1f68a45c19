/**
 * The operator's end of `quorate certs rotate-ca`. It keeps no state: the members hold the rotation, and
 * every phase can be repeated.
 */
import { CodedError } from "@quorate/base";
import {
  type CaRotation,
  isSameRotation,
  issueNewCas,
  laterPhase,
  ROTATION_PHASES,
  type RotationPhase,
} from "@quorate/cluster-pki/ca-rotation";
import type { AdminMember } from "./cluster-admin.ts";
import type { PeerAdmin } from "./peer-admin.ts";

/** A member, and the rotation that it has begun. */
export interface MemberRotation {
  readonly member: AdminMember;
  readonly rotation: CaRotation | null;
}

/** Rejects unless every member responds and has its CA keys. Arbiters come last. */
export async function readRotations(admin: PeerAdmin): Promise<readonly MemberRotation[]> {
  const members = (await admin.members()).toSorted((a, b) => Number(!!a.isArbiter) - Number(!!b.isArbiter));
  return Promise.all(
    members.map(async (member) => {
      const rotation = (await admin.askMember(member, { op: "ca-rotation" })) as CaRotation | null;
      return { member, rotation };
    }),
  );
}

function conflict(message: string): CodedError {
  return new CodedError("ROTATION_CONFLICT", message);
}

/**
 * Brings all members to the phase. Resolves with the phase that they are in, which may be a later one;
 * undefined if `finish` finds no rotation.
 */
export async function rotateCas(admin: PeerAdmin, wanted: RotationPhase): Promise<RotationPhase | undefined> {
  const states = await readRotations(admin);
  const found = states.flatMap(({ rotation }) => rotation ?? []);
  if (found.some((one) => !isSameRotation(one, found[0]!)))
    throw conflict("the members are in different rotations");
  if (found.length === 0 && wanted === "finish") return undefined;
  const reached = found.length > 0 ? found.map(({ phase }) => phase).reduce(laterPhase) : undefined;
  const next = reached === undefined ? 0 : ROTATION_PHASES.indexOf(reached) + 1;
  if (ROTATION_PHASES.indexOf(wanted) > next) {
    throw conflict(
      `the phase ${wanted} is not due: run "quorate certs rotate-ca ${ROTATION_PHASES[next]}" first`,
    );
  }
  const target = laterPhase(reached ?? wanted, wanted);
  const cas = found[0]?.cas ?? (await issueNewCas());
  // Safety: a phase begins only after all members have confirmed the last, which may have been cut short.
  const phases = ROTATION_PHASES.slice(Math.max(0, next - 1), ROTATION_PHASES.indexOf(target) + 1);
  for (const phase of phases) {
    for (const { member } of states) {
      const own = member.isArbiter ? { "peer-ca": cas["peer-ca"] } : cas;
      await admin.askMember(member, { op: "ca-rotation", apply: { phase, cas: own } });
    }
  }
  if (target !== "finish") return target;
  // Arbiters first: a repeated run needs a member that still has all the new CAs.
  for (const { member } of states.toReversed())
    await admin.askMember(member, { op: "ca-rotation", end: true });
  return target;
}
