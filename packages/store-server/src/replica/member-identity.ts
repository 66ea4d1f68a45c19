/**
 * Determines the member ID and cluster ID: from the data directory, or from the cluster if the directory is
 * new. Safety: a member that lost its directory has forgotten its vote and its log, so it must not restart
 * under its old ID. Reachable members are queried now, and each of them also rejects it later.
 */
import { CodedError, messageOf } from "@quorate/base";
import type { DataDirectory } from "@quorate/disk";
import { clusterIdOf, fetchClusterDescription, type MemberAttributes, type PeerTls } from "@quorate/replica";

/** A member's IDs. */
export interface MemberIdentity {
  readonly id: bigint;
  readonly clusterId: bigint;
  readonly directoryId: bigint;
}

/** The member's bootstrap settings. */
export interface IdentityPlan {
  readonly name: string;
  /** Whether a new cluster is bootstrapped from `initial`, or an existing one joined. */
  readonly isNew: boolean;
  /** This member's peer URLs. */
  readonly peerUrls: readonly string[];
  /** The members of --initial-cluster, with the ids of a new cluster. */
  readonly initial: readonly MemberAttributes[];
  readonly tls: PeerTls | undefined;
}

type Ids = Omit<MemberIdentity, "directoryId">;

/** Bound: how long a new member of a new cluster waits for the others' responses. */
const DESCRIBE_TIMEOUT_MS = 2000;

const REPLACE_ADVICE = 'put a new one in its place with "quorate member replace"';

function cannotJoin(why: string): CodedError<"CANNOT_JOIN"> {
  return new CodedError("CANNOT_JOIN", `this member can't join the cluster: ${why}`);
}

/** Reads the directory's identity, or assigns one. Throws DIRECTORY_MISMATCH or CANNOT_JOIN with the fix. */
export async function identifyMember(directory: DataDirectory, plan: IdentityPlan): Promise<MemberIdentity> {
  if (!directory.identity) {
    const { id, clusterId } = plan.isNew ? await newIdentity(plan) : await findIdentity(plan);
    await directory.writeIdentity({ clusterId, memberId: id, name: plan.name });
  }
  const { memberId, clusterId, directoryId, name } = directory.identity!;
  if (name === plan.name) return { id: memberId, clusterId, directoryId };
  const message = `the data directory ${directory.path} belongs to member ${name}, not to ${plan.name}`;
  throw new CodedError("DIRECTORY_MISMATCH", `${message}: use another --data-dir or --name`);
}

function othersOf({ initial, peerUrls }: IdentityPlan): readonly string[] {
  return initial.flatMap((member) => member.peerUrls).filter((url) => !peerUrls.includes(url));
}

/**
 * The IDs of an initial member, unless the cluster already knows it. The replacement of an initial member
 * starts with that member's flags, and takes the ID that was added for it.
 */
async function newIdentity(plan: IdentityPlan): Promise<Ids> {
  const { id } = plan.initial.find((member) => member.name === plan.name)!;
  const planned = { id, clusterId: clusterIdOf(plan.initial.map((member) => member.id)) };
  let ids: Ids = planned;
  const asked = othersOf(plan).map(async (url) => {
    const description = await fetchClusterDescription(url, plan.tls).catch(() => undefined);
    if (!description) return;
    const { clusterId, members } = description;
    // A restored cluster's ID differs from the one derived from its flags.
    const own =
      members.find((member) => member.id === id) ?? members.find((member) => isAt(member, plan.peerUrls));
    if (!own && clusterId !== planned.clusterId) return;
    if (!own) {
      const message = `${url} says that member ${plan.name} was removed: add it as a new one`;
      throw new CodedError("MEMBER_REMOVED", `this member can't join the cluster: ${message}`);
    }
    if (own.directoryId) {
      throw cannotJoin(
        `${url} says that member ${plan.name} has already been bootstrapped, ` +
          `but its data directory is empty: ${REPLACE_ADVICE}`,
      );
    }
    ids = { id: own.id, clusterId };
  });
  const tired = new Promise<void>((resolve) => setTimeout(resolve, DESCRIBE_TIMEOUT_MS).unref());
  await Promise.race([Promise.all(asked), tired]);
  return ids;
}

function isAt(member: MemberAttributes, peerUrls: readonly string[]): boolean {
  return [...member.peerUrls].sort().join() === [...peerUrls].sort().join();
}

/** The id that the cluster gave to this member when it was added. */
async function findIdentity(plan: IdentityPlan): Promise<Ids> {
  const reasons: string[] = [];
  const wanted = plan.peerUrls.join();
  for (const url of othersOf(plan)) {
    try {
      const description = await fetchClusterDescription(url, plan.tls);
      const own = description.members.find((one) => isAt(one, plan.peerUrls));
      if (own?.directoryId) {
        const id = own.id.toString(16);
        throw cannotJoin(
          `member ${id} was started before, and its data directory is not this one: ${REPLACE_ADVICE}`,
        );
      }
      if (own) return { id: own.id, clusterId: description.clusterId };
      reasons.push(
        `${url} knows no member with the peer URLs ${wanted}: add it first with "quorate member add"`,
      );
    } catch (error) {
      if (error instanceof CodedError && error.code === "CANNOT_JOIN") throw error;
      reasons.push(`${url}: ${messageOf(error)}`);
    }
  }
  throw cannotJoin(reasons.join("; ") || "--initial-cluster names no other member");
}
