/**
 * Whether a user may act as another, and as whom the request then runs (KEP-5284). The narrow ways are
 * tried first, each with its own verbs; the general verb `impersonate` last.
 *
 *   way              for                               the identity takes
 *   associated-node  the node that its account's pod is on  impersonate:<way> nodes *
 *   arbitrary-node   any node                          impersonate:<way> nodes
 *   serviceaccount   a service account                 impersonate:<way> serviceaccounts
 *   user-info        anybody else                      impersonate:<way> users, groups, uids, userextras
 *   (general)        anybody                           impersonate users, groups, uids, userextras
 *
 * Each way but the general one takes `impersonate-on:<way>:<verb>` on what is requested, too.
 * The narrow ways never lead to `system:masters`.
 */
import type { StatusError } from "@quorate/object";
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

/** As whom a request runs. */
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
const EXTRA_KEY = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?\/[^A-Z]+$/;

const WAYS: readonly Way[] = [
  {
    name: "associated-node",
    fits: (wanted, requester) =>
      isNameOnly(wanted) &&
      ACCOUNT.test(requester.name) &&
      boundNodeOf(requester) !== undefined &&
      NODE.exec(wanted.name)?.[1] === boundNodeOf(requester),
  },
  { name: "arbitrary-node", fits: (wanted) => isNameOnly(wanted) && NODE.test(wanted.name) },
  { name: "serviceaccount", fits: (wanted) => isNameOnly(wanted) && ACCOUNT.test(wanted.name) },
  { name: "user-info", fits: ({ name }) => !NODE.test(name) && !ACCOUNT.test(name) },
];

/** Throws the first 403 where no way is open; `attributes` are those of the request itself. */
export async function impersonate(
  authorizer: Authorizer,
  requester: UserInfo,
  wanted: WantedUser,
  attributes: AccessAttributes,
): Promise<Impersonated> {
  let refusal: StatusError | undefined;
  const may = async (needed: AccessAttributes): Promise<boolean> => {
    const { decision, reason } = await authorizer.authorize(requester, needed);
    if (decision !== "allow") refusal ??= forbiddenRequest(requester, needed, reason);
    return decision === "allow";
  };
  for (const way of WAYS) {
    if (!way.fits(wanted, requester)) continue;
    if (!(await may({ ...attributes, verb: `impersonate-on:${way.name}:${attributes.verb}` }))) continue;
    const constraint = `impersonate:${way.name}`;
    const denied = forbiddenParts(wanted);
    if (denied !== undefined) {
      refusal ??= forbiddenRequest(
        requester,
        permission(constraint, AUTHENTICATION, denied.resource, ""),
        denied.why,
      );
    } else if (await mayAll(may, identityOf(wanted, constraint, way.name === "associated-node"))) {
      return { user: userOf(wanted, true), constraint };
    }
  }
  if (await mayAll(may, identityOf(wanted, "impersonate", false))) {
    return { user: userOf(wanted, false), constraint: "" };
  }
  throw refusal;
}

async function mayAll(
  may: (needed: AccessAttributes) => Promise<boolean>,
  needed: readonly AccessAttributes[],
): Promise<boolean> {
  for (const one of needed) if (!(await may(one))) return false;
  return true;
}

function isNameOnly({ uid, groups, extra }: WantedUser): boolean {
  return uid === "" && groups.length === 0 && Object.keys(extra).length === 0;
}

/** What the narrow ways never allow. */
function forbiddenParts({ groups, extra }: WantedUser): { resource: string; why: string } | undefined {
  if (groups.includes(SUPERUSER_GROUP)) {
    return { resource: "groups", why: "impersonating the system:masters group is not allowed" };
  }
  if (Object.values(extra).some((values) => values.includes(""))) {
    return { resource: "userextras", why: "impersonating the empty string value in extra is not allowed" };
  }
  const key = Object.keys(extra).find((name) => !EXTRA_KEY.test(name));
  if (key === undefined) return undefined;
  const why = `impersonating an invalid key in extra is not allowed: ${JSON.stringify(key)}`;
  return { resource: "userextras", why: `${why} must be a domain-prefixed path in lower case` };
}

/** A permission for everything that is named. */
function identityOf(wanted: WantedUser, verb: string, forAnyNode: boolean): AccessAttributes[] {
  const isNarrow = verb !== "impersonate";
  const group = isNarrow ? AUTHENTICATION : "";
  const node = isNarrow ? NODE.exec(wanted.name)?.[1] : undefined;
  const account = ACCOUNT.exec(wanted.name);
  const identity =
    account !== null
      ? { ...permission(verb, group, "serviceaccounts", account[2]!), namespace: account[1]! }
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

/** Groups that are named are the whole truth, but for the one that tells users from strangers. */
function userOf({ name, uid, groups: named, extra }: WantedUser, isNarrow: boolean): UserInfo {
  const groups = [...named];
  const account = ACCOUNT.exec(name);
  if (isNarrow && NODE.test(name)) groups.push("system:nodes");
  if (named.length === 0 && account !== null) {
    groups.push("system:serviceaccounts", `system:serviceaccounts:${account[1]}`);
  }
  const isStranger = groups.includes(UNAUTHENTICATED_GROUP);
  if (name === ANONYMOUS) {
    if (!isStranger) groups.push(UNAUTHENTICATED_GROUP);
  } else if (!isStranger && !groups.includes(AUTHENTICATED_GROUP)) groups.push(AUTHENTICATED_GROUP);
  return { name, uid, groups, extra };
}
