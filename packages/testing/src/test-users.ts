/** A test's initial users and their RBAC permissions. */
import type { PlainObject } from "./plane-client.ts";

/** A user's groups and permissions. */
export interface TestUser {
  readonly groups?: readonly string[];
  /** An existing ClusterRole, such as `edit` or `view`. */
  readonly clusterRole?: string;
  /** Additional rules, as in a Role. */
  readonly rules?: readonly {
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
    readonly verbs: readonly string[];
    readonly resourceNames?: readonly string[];
    readonly nonResourceURLs?: readonly string[];
  }[];
  /** The scope of the permissions; cluster-wide by default. */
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
