/**
 * The RBAC authorizer: decides by Roles and ClusterRoles and their bindings. Permissions are additive, so the
 * first rule that matches allows; it never denies. Before a cluster has any binding the bootstrap permissions
 * apply (`BasicAuthorizer`), so that probes and discovery work from the start.
 */

import { aggregateText } from "@quorate/config";
import type { UserInfo } from "../../authentication/user-info.ts";
import {
  type AccessAttributes,
  type AccessRules,
  type AuthorizationResult,
  type Authorizer,
  NO_OPINION,
  type NonResourceRule,
  type ResourceRule,
} from "../authorizer.ts";
import { BasicAuthorizer } from "../basic-authorizer.ts";
import { type PolicyRule, ruleAllows } from "./policy-rule.ts";
import type { Binding, Grant, RoleIndex } from "./role-index.ts";

/** Where the authorizer finds the current roles. */
export interface RoleSource {
  readonly index: RoleIndex;
}

/** What a user holds, and the roles that bindings name but that aren't there. */
export interface HeldRules {
  readonly rules: readonly PolicyRule[];
  /** "" where every role was found. */
  readonly missing: string;
}

/** RBAC as one authorizer of the chain. */
export class RbacAuthorizer implements Authorizer {
  readonly name = "rbac";
  readonly #roles: RoleSource;
  readonly #beforeRoles = new BasicAuthorizer();

  constructor(roles: RoleSource) {
    this.#roles = roles;
  }

  authorize(user: UserInfo, wanted: AccessAttributes): AuthorizationResult {
    const { index } = this.#roles;
    if (index.isEmpty) return this.#beforeRoles.authorize(user, wanted);
    let result: AuthorizationResult | undefined;
    let missing: Set<string> | undefined;
    const visit = (grant: Grant): boolean => {
      const { rules } = grant.binding.role;
      if (rules === undefined) {
        missing ??= new Set();
        missing.add(missingText(grant.binding));
        return false;
      }
      for (const rule of rules) {
        if (!ruleAllows(rule, wanted)) continue;
        result = grant.result;
        return true;
      }
      return false;
    };
    if (index.visit(user, "", visit)) return result!;
    if (wanted.namespace !== "" && index.visit(user, wanted.namespace, visit)) return result!;
    return missing === undefined
      ? NO_OPINION
      : { decision: "noOpinion", reason: `RBAC: ${aggregateText(missing)}` };
  }

  rulesOf(user: UserInfo, namespace: string): AccessRules {
    if (this.#roles.index.isEmpty) return this.#beforeRoles.rulesOf(user);
    const { rules, missing } = this.heldRules(user, namespace);
    return {
      resourceRules: rules.filter(({ resources }) => resources.length > 0).map(resourceRule),
      nonResourceRules: rules.filter(({ nonResourceURLs }) => nonResourceURLs.length > 0).map(pathRule),
      incomplete: false,
      evaluationError: missing === "" ? undefined : missing,
    };
  }

  /** Every rule that applies to the user in a namespace, each binding's once. */
  heldRules(user: UserInfo, namespace: string): HeldRules {
    const { index } = this.#roles;
    const seen = new Set<Binding>();
    const missing = new Set<string>();
    const rules: PolicyRule[] = [];
    const visit = ({ binding }: Grant): boolean => {
      if (seen.has(binding)) return false;
      seen.add(binding);
      if (binding.role.rules) for (const rule of binding.role.rules) rules.push(rule);
      else missing.add(missingText(binding));
      return false;
    };
    index.visit(user, "", visit);
    if (namespace !== "") index.visit(user, namespace, visit);
    return { rules, missing: missing.size === 0 ? "" : aggregateText(missing) };
  }

  /** The rules of a role that a binding refers to; undefined where there is none. */
  findRoleRules(kind: string, namespace: string, name: string): readonly PolicyRule[] | undefined {
    return this.#roles.index.findRules(kind === "Role" ? namespace : "", name);
  }
}

function resourceRule({ verbs, apiGroups, resources, resourceNames }: PolicyRule): ResourceRule {
  return { verbs, apiGroups, resources, ...(resourceNames.length === 0 ? {} : { resourceNames }) };
}

function pathRule({ verbs, nonResourceURLs }: PolicyRule): NonResourceRule {
  return { verbs, nonResourceURLs };
}

function missingText({ roleKind, roleName }: Binding): string {
  return `${roleKind.toLowerCase()}.rbac.authorization.k8s.io ${JSON.stringify(roleName)} not found`;
}
