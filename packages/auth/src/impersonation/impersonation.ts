/**
 * Authorizes impersonation, and returns the impersonated user. The modes of constrained impersonation
 * (KEP-5284) are tried first, each with its own verbs; the general verb `impersonate` last.
 *
 *   mode             for                               the identity takes
 *   associated-node  the node of the requester's pod   impersonate:<mode> nodes *
 *   arbitrary-node   any node                          impersonate:<mode> nodes
 *   serviceaccount   a service account                 impersonate:<mode> serviceaccounts
 *   user-info        anybody else                      impersonate:<mode> users, groups, uids, userextras
 *   (general)        anybody                           impersonate users, groups, uids, userextras
 *
 * Each constrained mode also needs `impersonate-on:<mode>:<verb>` on what is requested. Constrained modes
 * never allow `system:masters`.
 */
import {
  checkDns1123Label,
  checkDns1123Subdomain,
  type StatusError,
  validateDomainPath,
} from "@quorate/object";
import {
  AUTHENTICATED_GROUP,
  boundNodeOf,
  SUPERUSER_GROUP,
  UNAUTHENTICATED_GROUP,
  type UserInfo,
} from "../authentication/user-info.ts";
import type { AccessAttributes, Authorizer } from "../authorization/authorizer.ts";
import { forbiddenRequest } from "../authorization/forbidden.ts";
import type { WantedUser } from "./wanted-user.ts";

/** The impersonated user. */
export interface Impersonated {
  readonly user: UserInfo;
  /** The verb that allowed it, `impersonate:user-info` for example; "" for the general one. */
  readonly constraint: string;
}

interface Way {
  readonly name: string;
  fits(wanted: WantedUser, requester: UserInfo): boolean;
}

const AUTHENTICATION = "authentication.k8s.io";
const ANONYMOUS = "system:anonymous";
const NODE = /^system:node:(.+)$/;
const ACCOUNT = /^system:serviceaccount:([^:]+):([^:]+)$/;
/** From so many groups or extra values on, a permission on the name `*` stands for all of them. */
const MANY = 4;

const WAYS: readonly Way[] = [
  {
    name: "associated-node",
    fits: (wanted, requester) =>
      isNameOnly(wanted) &&
      accountOf(requester.name) !== undefined &&
      boundNodeOf(requester) !== undefined &&
      nodeOf(wanted.name) === boundNodeOf(requester),
  },
  { name: "arbitrary-node", fits: (wanted) => isNameOnly(wanted) && nodeOf(wanted.name) !== undefined },
  { name: "serviceaccount", fits: (wanted) => isNameOnly(wanted) && accountOf(wanted.name) !== undefined },
  { name: "user-info", fits: ({ name }) => nodeOf(name) === undefined && accountOf(name) === undefined },
];

/**
 * Throws the first 403 if no mode allows it. `attributes` are those of the request itself; without them only
 * the general verb counts, as with the gate ConstrainedImpersonation disabled.
 */
export async function impersonate(
  authorizer: Authorizer,
  requester: UserInfo,
  wanted: WantedUser,
  attributes: AccessAttributes | undefined,
): Promise<Impersonated> {
  let rejection: StatusError | undefined;
  const may = async (who: UserInfo, needed: readonly AccessAttributes[]): Promise<boolean> => {
    for (const one of needed) {
      const { decision, reason, evaluationError } = await authorizer.authorize(who, one);
      if (decision === "allow") continue;
      rejection ??= forbiddenRequest(who, one, [evaluationError, reason].filter(Boolean).join(": "));
      return false;
    }
    return true;
  };
  for (const way of WAYS) {
    if (attributes === undefined || !way.fits(wanted, requester)) continue;
    const constraint = `impersonate:${way.name}`;
    const forAnyNode = way.name === "associated-node";
    const who = forAnyNode ? withoutExtraValues(requester) : requester;
    if (!(await may(who, [impersonatedOn(constraint, attributes)]))) continue;
    const denied = forbiddenParts(wanted);
    if (denied !== undefined) {
      rejection ??= forbiddenRequest(
        who,
        permission(constraint, AUTHENTICATION, denied.resource, ""),
        denied.why,
      );
      continue;
    }
    const left = await withoutWildcarded(authorizer, who, wanted, constraint);
    if (await may(who, identityOf(left, constraint, forAnyNode)))
      return { user: userOf(wanted, true), constraint };
  }
  if (await may(requester, identityOf(wanted, "impersonate", false))) {
    return { user: userOf(wanted, false), constraint: "" };
  }
  throw rejection;
}

/** What a requester needs to make a request under a constraint such as `impersonate:user-info`. */
export function impersonatedOn(constraint: string, attributes: AccessAttributes): AccessAttributes {
  return { ...attributes, verb: `${constraint.replace(":", "-on:")}:${attributes.verb}` };
}

/** Undefined unless the user is a node with a valid name; all others are impersonated as plain users. */
function nodeOf(userName: string): string | undefined {
  const name = NODE.exec(userName)?.[1];
  return name !== undefined && checkDns1123Subdomain(name).length === 0 ? name : undefined;
}

/** Undefined unless the user is a service account with a valid namespace and name. */
function accountOf(userName: string): { namespace: string; name: string } | undefined {
  const [, namespace = "", name = ""] = ACCOUNT.exec(userName) ?? [];
  const isValid = checkDns1123Label(namespace).length === 0 && checkDns1123Subdomain(name).length === 0;
  return isValid ? { namespace, name } : undefined;
}

/** Compat: for `associated-node`, authorizers see the keys of the requester's extra and not its values. */
function withoutExtraValues(requester: UserInfo): UserInfo {
  const keys = Object.keys(requester.extra).sort();
  return { ...requester, extra: { "authentication.kubernetes.io/associated-node-keys": keys } };
}

/** `wanted` without the groups or extras that the requester may impersonate all at once. */
async function withoutWildcarded(
  authorizer: Authorizer,
  requester: UserInfo,
  wanted: WantedUser,
  verb: string,
): Promise<WantedUser> {
  const coversAll = async (count: number, resource: string, subresource: string): Promise<boolean> => {
    if (count < MANY) return false;
    const all = { ...permission(verb, AUTHENTICATION, resource, "*"), subresource };
    return (await authorizer.authorize(requester, all)).decision === "allow";
  };
  const { groups, extra } = wanted;
  return {
    ...wanted,
    groups: (await coversAll(groups.length, "groups", "")) ? [] : groups,
    extra: (await coversAll(Object.values(extra).flat().length, "userextras", "*")) ? {} : extra,
  };
}

function isNameOnly({ uid, groups, extra }: WantedUser): boolean {
  return uid === "" && groups.length === 0 && Object.keys(extra).length === 0;
}

/** What the constrained modes never allow. */
function forbiddenParts({ groups, extra }: WantedUser): { resource: string; why: string } | undefined {
  if (groups.includes("")) {
    return { resource: "groups", why: "impersonating the empty string group is not allowed" };
  }
  if (groups.includes(SUPERUSER_GROUP)) {
    return { resource: "groups", why: "impersonating the system:masters group is not allowed" };
  }
  if (Object.values(extra).some((values) => values.includes(""))) {
    return { resource: "userextras", why: "impersonating the empty string value in extra is not allowed" };
  }
  const key = Object.keys(extra).find((name) => !isExtraKey(name));
  if (key === undefined) return undefined;
  const why = `impersonating an invalid key in extra is not allowed: ${JSON.stringify(key)}`;
  return { resource: "userextras", why: `${why} must be a domain-prefixed path in lower case` };
}

function isExtraKey(key: string): boolean {
  return key === key.toLowerCase() && validateDomainPath("key", key).length === 0;
}

/** A permission for everything that is named. */
function identityOf(wanted: WantedUser, verb: string, forAnyNode: boolean): AccessAttributes[] {
  const isNarrow = verb !== "impersonate";
  const group = isNarrow ? AUTHENTICATION : "";
  const node = isNarrow ? nodeOf(wanted.name) : undefined;
  const account = accountOf(wanted.name);
  const identity =
    account !== undefined
      ? { ...permission(verb, group, "serviceaccounts", account.name), namespace: account.namespace }
      : node !== undefined
        ? permission(verb, group, "nodes", forAnyNode ? "*" : node)
        : permission(verb, group, "users", wanted.name);
  const extras = Object.entries(wanted.extra).flatMap(([key, values]) =>
    values.map((value) => ({ ...permission(verb, AUTHENTICATION, "userextras", value), subresource: key })),
  );
  return [
    identity,
    ...(wanted.uid === "" ? [] : [permission(verb, AUTHENTICATION, "uids", wanted.uid)]),
    ...wanted.groups.map((name) => permission(verb, group, "groups", name)),
    ...extras,
  ];
}

function permission(verb: string, group: string, resource: string, name: string): AccessAttributes {
  const what = { group, version: "v1", resource, subresource: "", namespace: "", name };
  return { isResource: true, verb, ...what, path: "" };
}

/** Explicit groups are used as given, plus the group that marks the user as authenticated or anonymous. */
function userOf({ name, uid, groups: named, extra }: WantedUser, isNarrow: boolean): UserInfo {
  const groups = [...named];
  const account = accountOf(name);
  if (isNarrow && nodeOf(name) !== undefined) groups.push("system:nodes");
  if (named.length === 0 && account !== undefined) {
    groups.push("system:serviceaccounts", `system:serviceaccounts:${account.namespace}`);
  }
  const isAnonymous = groups.includes(UNAUTHENTICATED_GROUP);
  if (name === ANONYMOUS) {
    if (!isAnonymous) groups.push(UNAUTHENTICATED_GROUP);
  } else if (!isAnonymous && !groups.includes(AUTHENTICATED_GROUP)) groups.push(AUTHENTICATED_GROUP);
  return { name, uid, groups, extra };
}
