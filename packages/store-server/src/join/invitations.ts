/**
 * Invitations, one key each in the store, with only a hash of the token's secret. A joining machine claims
 * one by compare-and-swap, so it works once in the whole cluster. The claim is a secret that the machine has
 * saved first: with it, and only until its member has started, it can repeat an interrupted join.
 */
import { CodedError } from "@quorate/base";
import { findRotation } from "@quorate/cluster-pki/ca-rotation";
import { formatJoinToken, hashSecret, matchesHash, newJoinToken } from "@quorate/cluster-pki/join-token";
import { readSharedKeys, type SharedKeys } from "@quorate/cluster-pki/pki-folder";
import { checkPeerUrls, checkUrlsAreFree, type Kv } from "@quorate/mvcc";
import { ClusterMembership, type MemberView, type Replica, ReplicaKv } from "@quorate/replica";
import type { PkiSettings } from "../replica/replica-settings.ts";
import type { JoinRequest, JoinResponse } from "./join-protocol.ts";

const PREFIX = "quorate/invitations/";
const PREFIX_END = "quorate/invitations0";
/** For so long after its expiry a token gets a precise error, and a claimed one can be resumed. */
const KEPT_MS = 7 * 24 * 3_600_000;
const INVITE_AGAIN = 'get a new one with "quorate member invite"';

/** What to invite. */
export interface InviteRequest {
  /** Absent: the first free one of m2, m3, ... */
  readonly name?: string;
  readonly ttlMs: number;
  readonly isArbiter: boolean;
}

/** What the operator is told. */
export interface Invitation {
  readonly name: string;
  readonly token: string;
  readonly expiresAtMs: number;
  readonly requiredFlags: readonly string[];
  /** Where the only member has to move its peer URL, for another machine to reach it. */
  readonly reachableUrl?: string;
}

interface StoredInvitation {
  readonly name: string;
  readonly secretHash: string;
  readonly expiresAtMs: number;
  readonly isArbiter: boolean;
  readonly claimHash?: string;
  /** Those that the claimant gave last. */
  readonly peerUrls?: readonly string[];
  /** In hexadecimal, once the learner was added. */
  readonly memberId?: string;
}

const parse = (value: Uint8Array) => JSON.parse(Buffer.from(value).toString()) as StoredInvitation;

/** Resolves with the new revision; undefined if the key is no longer at `modRevision`. */
async function swap(kv: Kv, key: Uint8Array, modRevision: number, stored: StoredInvitation) {
  const { succeeded, header } = await kv.txn({
    compare: [{ key, target: "mod", result: "equal", modRevision }],
    success: [{ op: "put", request: { key, value: Buffer.from(JSON.stringify(stored)) } }],
    failure: [],
  });
  return succeeded ? header.revision : undefined;
}

async function keysToShare(folder: string, isArbiter: boolean): Promise<SharedKeys> {
  const keys = await readSharedKeys(folder, isArbiter);
  if (!(await findRotation(folder))) return keys;
  throw new CodedError("ROTATION_CONFLICT", 'a CA rotation is in progress: see "quorate certs rotate-ca"');
}

function checkNameIsFree(name: string, members: readonly MemberView[]): void {
  if (!members.some((member) => member.name === name)) return;
  throw new CodedError(
    "MEMBER_EXISTS",
    `the cluster has a member ${name}: remove it, or invite another name`,
  );
}

/** Stores a new invitation, and drops old ones. */
export async function createInvitation(
  replica: Replica,
  pki: PkiSettings,
  request: InviteRequest,
): Promise<Invitation> {
  const { ttlMs, isArbiter } = request;
  const { cas } = await keysToShare(pki.folder, isArbiter);
  const kv = new ReplicaKv(replica);
  const { kvs } = await kv.range({ key: Buffer.from(PREFIX), rangeEnd: Buffer.from(PREFIX_END) });
  const members = replica.state.membership.list();
  const taken = new Set(members.map(({ name }) => name));
  for (const { key, value } of kvs) {
    const { name, expiresAtMs } = parse(value);
    if (Date.now() < expiresAtMs) taken.add(name);
    else if (Date.now() > expiresAtMs + KEPT_MS) await kv.deleteRange({ key });
  }
  let number = 2;
  while (taken.has(`m${number}`)) number++;
  const name = request.name ?? `m${number}`;
  checkNameIsFree(name, members);
  const token = newJoinToken(cas["peer-ca"]!);
  const expiresAtMs = Date.now() + ttlMs;
  const stored = { name, secretHash: hashSecret(token.secret), expiresAtMs, isArbiter };
  if (!(await swap(kv, Buffer.from(PREFIX + token.id), 0, stored)))
    return createInvitation(replica, pki, request);
  const [url] = members[0]!.peerUrls;
  const hasToMove = members.length === 1 && url === replica.options.peerUrls[0] && url !== pki.reachableUrl;
  return {
    name,
    token: formatJoinToken(token),
    expiresAtMs,
    requiredFlags: isArbiter ? [] : pki.requiredFlags,
    reachableUrl: hasToMove ? pki.reachableUrl : undefined,
  };
}

function used({ name }: StoredInvitation): CodedError {
  return new CodedError("TOKEN_USED", `the join token was already used, for member ${name}: ${INVITE_AGAIN}`);
}

/** Throws unless the token is unused and unexpired, or claimed by this machine. */
function checkUsable(stored: StoredInvitation, claim: string): void {
  const { claimHash, expiresAtMs } = stored;
  if (claimHash !== undefined && !matchesHash(claim, claimHash)) throw used(stored);
  if (Date.now() < expiresAtMs + (claimHash === undefined ? 0 : KEPT_MS)) return;
  const at = new Date(expiresAtMs).toISOString();
  throw new CodedError("TOKEN_EXPIRED", `the join token expired at ${at}: ${INVITE_AGAIN}`);
}

function checkFlags(stored: StoredInvitation, request: JoinRequest, { requiredFlags }: PkiSettings): void {
  const bad = (why: string) => new CodedError("BAD_FLAGS", `${why}; the token stays valid`);
  if (stored.name !== request.name) throw bad(`the invitation is for --name ${stored.name}`);
  if (stored.isArbiter !== request.isArbiter) {
    throw bad(stored.isArbiter ? "the invitation needs --arbiter" : "the invitation is not for --arbiter");
  }
  const missing = stored.isArbiter ? [] : requiredFlags.filter((flag) => !request.givenFlags.includes(flag));
  if (missing.length > 0) throw bad(`the cluster runs with ${missing.join(", ")}: give this member the same`);
}

/** Claims the invitation and adds the learner. What can be checked beforehand leaves the token unused. */
export async function acceptInvitation(
  replica: Replica,
  pki: PkiSettings,
  request: JoinRequest,
): Promise<JoinResponse> {
  const kv = new ReplicaKv(replica);
  const key = Buffer.from(PREFIX + request.id);
  const [found] = (await kv.range({ key })).kvs;
  const stored = found && parse(found.value);
  if (!stored || !matchesHash(request.secret, stored.secretHash)) {
    throw new CodedError("TOKEN_INVALID", `the join token is wrong: check it, or ${INVITE_AGAIN}`);
  }
  checkUsable(stored, request.claim);
  const { peerUrls } = request;
  const members = replica.state.membership.list();
  const own = members.find((member) =>
    stored.memberId
      ? member.id.toString(16) === stored.memberId
      : member.peerUrls.join() === stored.peerUrls?.join(),
  );
  if (own ? own.directoryId : stored.memberId) throw used(stored);
  checkFlags(stored, request, pki);
  const others = members.filter((member) => member !== own);
  checkNameIsFree(stored.name, others);
  checkPeerUrls(peerUrls);
  checkUrlsAreFree(peerUrls, others);
  const keys = await keysToShare(pki.folder, stored.isArbiter);
  const memberId = own?.id.toString(16);
  const claimed = { ...stored, claimHash: hashSecret(request.claim), peerUrls, memberId };
  const revision = await swap(kv, key, found.modRevision, claimed);
  if (revision === undefined) throw used(stored);
  const membership = new ClusterMembership(replica);
  if (!own) {
    const { id } = await membership.add({ peerUrls, isLearner: true });
    await swap(kv, key, revision, { ...claimed, memberId: id.toString(16) });
  } else if (own.peerUrls.join() !== peerUrls.join()) await membership.update(own.id, peerUrls);
  replica.note(`${stored.name} at ${peerUrls.join()} has joined as a learner, with invitation ${request.id}`);
  const initialCluster = [...others.filter(({ name }) => name !== ""), { name: stored.name, peerUrls }]
    .flatMap((member) => member.peerUrls.map((url) => `${member.name}=${url}`))
    .join(",");
  return { keys, initialCluster };
}
