/** Users that a test begins with, with what they may do. */
import type { PlainObject } from "./plane-client.ts";

/** What a user is in, and may do. */
export interface TestUser {
  readonly groups?: readonly string[];
  /** A role that is there already, as `edit` or `view`. */
  readonly clusterRole?: string;
  /** As in a Role: what the user may do beside it. */
  readonly rules?: readonly {
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
    readonly verbs: readonly string[];
    readonly resourceNames?: readonly string[];
    readonly nonResourceURLs?: readonly string[];
  }[];
  /** Where; everywhere if absent. */
  readonly namespace?: string;
}

const RBAC = "rbac.authorization.k8s.io";

/** The roles and bindings of a user. */
export function grantsOf(user: string, { clusterRole, rules, namespace }: TestUser): PlainObject[] {
  const out: PlainObject[] = [];
  const scope = namespace === undefined ? "Cluster" : "";
  const bind = (name: string, kind: string, role: string) =>
    out.push({
      apiVersion: `${RBAC}/v1`,
      kind: `${scope}RoleBinding`,
      metadata: { name, ...(namespace !== undefined && { namespace }) },
      roleRef: { apiGroup: RBAC, kind, name: role },
      subjects: [{ apiGroup: RBAC, kind: "User", name: user }],
    });
  if (rules !== undefined) {
    const name = `test-user:${user}`;
    const metadata = { name, ...(namespace !== undefined && { namespace }) };
    out.push({ apiVersion: `${RBAC}/v1`, kind: `${scope}Role`, metadata, rules });
    bind(name, `${scope}Role`, name);
  }
  if (clusterRole !== undefined) bind(`test-user:${user}:${clusterRole}`, "ClusterRole", clusterRole);
  return out;
}
