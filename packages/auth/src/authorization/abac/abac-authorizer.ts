/** The authorization mode `ABAC`: the first policy of a file that matches allows; it never denies. */
import type { UserInfo } from "../../authentication/user-info.ts";
import {
  type AccessAttributes,
  type AccessRules,
  ALLOW,
  type AuthorizationResult,
  type Authorizer,
} from "../authorizer.ts";
import { urlCovers } from "../rbac/policy-rule.ts";
import type { AbacPolicy } from "./abac-policy.ts";

const READING: readonly string[] = ["get", "list", "watch"];
const NO_MATCH: AuthorizationResult = Object.freeze({ decision: "noOpinion", reason: "No policy matched." });

/** Decides by a list that does not change. */
export class AbacAuthorizer implements Authorizer {
  readonly #policies: readonly AbacPolicy[];

  constructor(policies: readonly AbacPolicy[]) {
    this.#policies = policies;
  }

  authorize(user: UserInfo, wanted: AccessAttributes): AuthorizationResult {
    const isReading = READING.includes(wanted.verb);
    for (const policy of this.#policies) {
      if (policy.readonly && !isReading) continue;
      if (isAbout(policy, user) && fits(policy, wanted)) return ALLOW;
    }
    return NO_MATCH;
  }

  rulesOf(user: UserInfo, namespace: string): AccessRules {
    const own = this.#policies.filter(
      (policy) => isAbout(policy, user) && covers(policy.namespace, namespace),
    );
    const verbsOf = ({ readonly }: AbacPolicy): readonly string[] => (readonly ? READING : ["*"]);
    return {
      resourceRules: own
        .filter(({ resource }) => resource !== "")
        .map((policy) => ({
          verbs: verbsOf(policy),
          apiGroups: [policy.apiGroup],
          resources: [policy.resource],
        })),
      nonResourceRules: own
        .filter(({ nonResourcePath }) => nonResourcePath !== "")
        .map((policy) => ({ verbs: verbsOf(policy), nonResourceURLs: [policy.nonResourcePath] })),
      incomplete: false,
    };
  }
}

/** If both a user and a group are given, both must match. */
function isAbout({ user, group }: AbacPolicy, { name, groups }: UserInfo): boolean {
  if (user === "" && group === "") return false;
  return (user === "" || covers(user, name)) && (group === "" || group === "*" || groups.includes(group));
}

function fits(policy: AbacPolicy, wanted: AccessAttributes): boolean {
  if (!wanted.isResource) {
    return policy.nonResourcePath !== "" && urlCovers(policy.nonResourcePath, wanted.path);
  }
  return (
    covers(policy.namespace, wanted.namespace) &&
    covers(policy.resource, wanted.resource) &&
    covers(policy.apiGroup, wanted.group)
  );
}

function covers(pattern: string, value: string): boolean {
  return pattern === "*" || pattern === value;
}
