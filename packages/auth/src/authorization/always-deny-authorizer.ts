/**
 * The authorization mode `AlwaysDeny`. Compat: like kube-apiserver's it has no opinion, whatever its name
 * says.
 */
import type { AccessRules, AuthorizationResult, Authorizer } from "./authorizer.ts";

const FORBIDDEN: AuthorizationResult = Object.freeze({
  decision: "noOpinion",
  reason: "Everything is forbidden.",
});
const NOTHING: AccessRules = { resourceRules: [], nonResourceRules: [], incomplete: false };

/** Allows nothing. */
export const alwaysDenyAuthorizer: Authorizer = {
  authorize: () => FORBIDDEN,
  rulesOf: () => NOTHING,
};
