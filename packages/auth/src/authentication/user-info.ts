/**
 * The user of a request, as authenticators return it and authorizers, admission and reviews read it.
 * Immutable and shared by all requests of a connection.
 */

export interface UserInfo {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** The user of a request without credentials. */
export const ANONYMOUS_USER = "system:anonymous";
/** Every user that an authenticator has accepted is in this group. */
export const AUTHENTICATED_GROUP = "system:authenticated";
/** The only group of anonymous requests. */
export const UNAUTHENTICATED_GROUP = "system:unauthenticated";
/** Members may do everything; checked before any policy. */
export const SUPERUSER_GROUP = "system:masters";

/** The one node that the user's token is bound to; undefined where it names none, or several. */
export function boundNodeOf({ extra }: UserInfo): string | undefined {
  const nodes = extra["authentication.kubernetes.io/node-name"];
  return nodes?.length === 1 ? nodes[0] : undefined;
}

/**
 * The user as a member of `system:authenticated`, unless it is already in that group or in
 * `system:unauthenticated`.
 */
export function withAuthenticatedGroup(user: UserInfo): UserInfo {
  const { name, groups } = user;
  const isKnown = groups.includes(AUTHENTICATED_GROUP) || groups.includes(UNAUTHENTICATED_GROUP);
  return isKnown || name === ANONYMOUS_USER ? user : { ...user, groups: [...groups, AUTHENTICATED_GROUP] };
}

/** authentication.k8s.io/v1 UserInfo, empty parts left out as kube-apiserver does. */
export function userInfoJson(user: UserInfo): {
  username?: string;
  uid?: string;
  groups?: string[];
  extra?: Record<string, string[]>;
} {
  const keys = Object.keys(user.extra).sort();
  const extra = Object.fromEntries(keys.map((key) => [key, [...user.extra[key]!]]));
  return {
    ...(user.name === "" ? {} : { username: user.name }),
    ...(user.uid === "" ? {} : { uid: user.uid }),
    ...(user.groups.length === 0 ? {} : { groups: [...user.groups] }),
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
}
