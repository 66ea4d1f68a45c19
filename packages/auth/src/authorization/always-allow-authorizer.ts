/** The authorization mode `AlwaysAllow`: everybody may do everything. */
import { type AccessRules, ALLOW, type Authorizer } from "./authorizer.ts";

const EVERYTHING: AccessRules = {
  resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }],
  nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
  incomplete: false,
};

/** Allows. */
export const alwaysAllowAuthorizer: Authorizer = {
  authorize: () => ALLOW,
  rulesOf: () => EVERYTHING,
};
