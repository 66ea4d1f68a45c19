/**
 * The users of the matrix. Each has RBAC rules for the server, and for the oracle a statement of what those
 * rules let it do by ordinary paths. The oracle never parses a URL and never asks an authorizer.
 */
import { RbacAuthorizer, RoleIndex } from "@quorate/auth";
import type { Json } from "../support/api-client.ts";
import { OWN, RESOURCES } from "./resources.ts";

/** What a request did to one object. */
export interface Effect {
  /** `history`: read an earlier revision; `proxy`, `log`, `exec`: reached a pod or kubelet. */
  readonly did: "read" | "history" | "create" | "change" | "delete" | "token" | "proxy" | "log" | "exec";
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export interface MatrixUser {
  readonly name: string;
  /** Of its RoleBinding; absent: it has a ClusterRoleBinding. */
  readonly namespace?: string;
  readonly rule: Json;
  may(effect: Effect): boolean;
}

/** What one verb on all resources and subresources does. Writes respond with the object. */
const BY_VERB: Readonly<Record<string, readonly Effect["did"][]>> = {
  get: ["read", "proxy", "log"],
  list: ["read", "history"],
  watch: ["read", "history"],
  create: ["create", "token", "proxy", "exec"],
  update: ["read", "change", "proxy"],
  patch: ["read", "change", "proxy"],
  delete: ["read", "change", "delete", "proxy"],
  deletecollection: ["read", "history", "change", "delete"],
};

function byVerb(verb: string, { did, kind }: Effect): boolean {
  // Bindings and evictions are created, and change pods; a TokenRequest shows the UID of its account.
  if (verb === "create" && kind === "Pod" && (did === "change" || did === "delete")) return true;
  if (verb === "create" && kind === "ServiceAccount" && did === "read") return true;
  return BY_VERB[verb]!.includes(did);
}

const isInOwn = ({ kind, namespace, name }: Effect) => (kind === "Namespace" ? name : namespace) === OWN;

export const SCOPED_USERS: readonly MatrixUser[] = [
  { name: "one-namespace", namespace: OWN, rule: {}, may: isInOwn },
  { name: "one-name", rule: { resourceNames: [OWN] }, may: ({ name }) => name === OWN },
];

export const VERB_USERS: readonly MatrixUser[] = [
  ...Object.keys(BY_VERB).map((verb) => ({
    name: `only-${verb}`,
    rule: { verbs: [verb] },
    may: (effect: Effect) => byVerb(verb, effect),
  })),
  {
    name: "gets-one-object",
    namespace: OWN,
    rule: { verbs: ["get"], resourceNames: [OWN] },
    may: (effect) => isInOwn(effect) && effect.name === OWN && byVerb("get", effect),
  },
  {
    name: "no-subresources",
    rule: { resources: RESOURCES.map(({ plural }) => plural) },
    may: ({ did }) => !["token", "proxy", "log", "exec"].includes(did),
  },
  {
    name: "proxies-only",
    rule: { resources: ["*/proxy"] },
    may: ({ did }) => did === "proxy",
  },
];

/** RBAC with a role and a binding for each user. */
export function matrixAuthorizer(): RbacAuthorizer {
  const index = new RoleIndex();
  for (const { name, namespace, rule } of [...SCOPED_USERS, ...VERB_USERS]) {
    const rules = [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], ...rule }];
    index.setRole({ metadata: { name }, rules } as Json);
    const roleRef = { kind: "ClusterRole", name };
    index.setBinding({ metadata: { name, namespace }, roleRef, subjects: [{ kind: "User", name }] } as Json);
  }
  return new RbacAuthorizer({ index });
}
