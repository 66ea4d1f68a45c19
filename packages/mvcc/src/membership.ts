/**
 * The `Membership` port: lists and changes the members of the cluster, for etcd's Cluster service and the
 * member commands. A change is visible on the called member when its promise resolves; a rejected one has
 * changed nothing.
 */
import { CodedError } from "@quorate/base";
import type { CallOptions, MemberStatus } from "./kv.ts";

/** A cluster's members. Ids are never used again. */
export interface Membership {
  /** With `linearizable`, as of a point at least as new as every acknowledged change. */
  list(linearizable: boolean, options?: CallOptions): Promise<readonly MemberStatus[]>;
  /**
   * Resolves with the new member. Rejects with BAD_MEMBER_URLS, PEER_URL_EXISTS, TOO_MANY_LEARNERS,
   * NOT_ENOUGH_STARTED, UNHEALTHY, CONF_CHANGE_PENDING.
   */
  add(member: NewMember, options?: CallOptions): Promise<MemberStatus>;
  /** Rejects with MEMBER_NOT_FOUND, LAST_VOTER, NOT_ENOUGH_STARTED, UNHEALTHY, CONF_CHANGE_PENDING. */
  remove(id: bigint, options?: CallOptions): Promise<void>;
  /**
   * Atomically replaces `id` with a new member, which may have the same URLs. Resolves with the new one;
   * rejects with the errors of `add` and `remove`.
   */
  replace(id: bigint, member: NewMember, options?: CallOptions): Promise<MemberStatus>;
  /** New peer URLs. Rejects with BAD_MEMBER_URLS, MEMBER_NOT_FOUND, PEER_URL_EXISTS. */
  update(id: bigint, peerUrls: readonly string[], options?: CallOptions): Promise<void>;
  /** A learner becomes a voter. Rejects with MEMBER_NOT_FOUND, NOT_A_LEARNER, LEARNER_NOT_READY. */
  promote(id: bigint, options?: CallOptions): Promise<void>;
  /** Transfers the leadership to `to`; resolves when that leads. Rejects with BAD_LEADER_TRANSFEREE. */
  moveLeader(to: bigint, options?: CallOptions): Promise<void>;
}

/** A member to be added; its id is made of its URLs and the time. */
export interface NewMember {
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

/** Throws BAD_MEMBER_URLS for anything but one or more of `http(s)://host:port` and `unix(s)://host`. */
export function checkPeerUrls(peerUrls: readonly string[]): void {
  if (peerUrls.length === 0)
    throw new CodedError("BAD_MEMBER_URLS", "a member needs a peer URL: none is given");
  for (const url of peerUrls) {
    const parsed = URL.parse(url);
    const isGood = parsed && /^(https?|unixs?):$/.test(parsed.protocol) && parsed.host !== "";
    if (isGood && (parsed.pathname === "/" || parsed.pathname === "")) continue;
    throw new CodedError("BAD_MEMBER_URLS", `${JSON.stringify(url)} is no peer URL like https://host:2380`);
  }
}

/** Throws PEER_URL_EXISTS if one of `others` has one of the URLs. */
export function checkUrlsAreFree(
  peerUrls: readonly string[],
  others: readonly Pick<MemberStatus, "id" | "peerUrls">[],
): void {
  for (const { id, peerUrls: theirs } of others) {
    const taken = theirs.find((url) => peerUrls.includes(url));
    if (taken === undefined) continue;
    const message = `the peer URL ${taken} is that of member ${id.toString(16)} already`;
    throw new CodedError("PEER_URL_EXISTS", message);
  }
}
