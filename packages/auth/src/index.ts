/** Authentication, authorization, impersonation and service account tokens. */
export { AnonymousAuthenticator, isProbe } from "./authentication/anonymous-authenticator.ts";
export type { AuthenticationDependencies } from "./authentication/authentication-dependencies.ts";
export type {
  AnonymousSettings,
  AuthenticationSettings,
  JwtSettings,
} from "./authentication/authentication-settings.ts";
export {
  AuthenticationError,
  type Authenticator,
  AuthenticatorList,
  type Credentials,
} from "./authentication/authenticator.ts";
export { BearerAuthenticator } from "./authentication/bearer-authenticator.ts";
export { CaBundle } from "./authentication/ca-bundle.ts";
export { CertificateAuthenticator } from "./authentication/certificate-authenticator.ts";
export {
  type CertifiedSocket,
  type PeerChain,
  type PresentedCertificate,
  readPresentedCertificate,
  type TrustedCaBundles,
} from "./authentication/client-certificate.ts";
export type { FileUser } from "./authentication/file-user.ts";
export {
  openAuthentication,
  type RunningAuthentication,
} from "./authentication/open-authentication.ts";
export {
  RequestHeaderAuthenticator,
  RequestHeaderRemoval,
  type RequestHeaderSettings,
  STANDARD_REQUEST_HEADERS,
} from "./authentication/request-header-authenticator.ts";
export { SecretTokenAuthenticator } from "./authentication/secret-token-authenticator.ts";
export { ServiceAccountAuthenticator } from "./authentication/service-account-authenticator.ts";
export {
  TokenAuthenticatorList,
  type TokenRemarks,
  UNKNOWN_TOKEN,
} from "./authentication/token-authenticator.ts";
export { TokenFileAuthenticator } from "./authentication/token-file-authenticator.ts";
export {
  boundNodeOf,
  SUPERUSER_GROUP,
  UNAUTHENTICATED_GROUP,
  type UserInfo,
  userInfoJson,
} from "./authentication/user-info.ts";
export { readAbacPolicies } from "./authorization/abac/abac-policy.ts";
export { alwaysAllowAuthorizer } from "./authorization/always-allow-authorizer.ts";
export {
  ALLOWED_TTL_MS,
  type ConfiguredAuthorizer,
  readAuthorizationConfiguration,
  UNAUTHORIZED_TTL_MS,
} from "./authorization/authorization-configuration.ts";
export {
  type AuthorizationSettings,
  type AuthorizerSettings,
  DEFAULT_AUTHORIZATION,
  type WebhookAuthorizerSettings,
} from "./authorization/authorization-settings.ts";
export {
  type AccessAttributes,
  ALLOW,
  type AuthorizationResult,
  type Authorizer,
  AuthorizerList,
  NO_OPINION,
} from "./authorization/authorizer.ts";
export { BasicAuthorizer } from "./authorization/basic-authorizer.ts";
export { forbiddenRequest } from "./authorization/forbidden.ts";
export { NodeAuthorizer } from "./authorization/node/node-authorizer.ts";
export { nodeOf } from "./authorization/node/node-identity.ts";
export { NodeReferenceInformer } from "./authorization/node/node-reference-informer.ts";
export { referencesOfPod } from "./authorization/node/pod-references.ts";
export { type AuthorizationOptions, openAuthorization } from "./authorization/open-authorization.ts";
export { OpenPaths } from "./authorization/open-paths.ts";
export { HeldRules } from "./authorization/rbac/held-rules.ts";
export { type PolicyRule, ruleAllows, rulesOfRole, urlCovers } from "./authorization/rbac/policy-rule.ts";
export { RbacAuthorizer } from "./authorization/rbac/rbac-authorizer.ts";
export { RoleIndex } from "./authorization/rbac/role-index.ts";
export { RoleInformer } from "./authorization/rbac/role-informer.ts";
export { missingPermissions } from "./authorization/rbac/rule-cover.ts";
export { SuperuserAuthorizer } from "./authorization/superuser-authorizer.ts";
export { impersonate, impersonatedOn } from "./impersonation/impersonation.ts";
export { impersonates, readWantedUser } from "./impersonation/wanted-user.ts";
export { RevocationInformer, type Revocations } from "./revocation/revocation-informer.ts";
export { openServiceAccountTokens } from "./tokens/open-tokens.ts";
export type { ServiceAccountClaims, TokenBindings, TokenReference } from "./tokens/service-account-claims.ts";
export {
  type ServiceAccountIssuer,
  ServiceAccountTokens,
  type TokenSpec,
} from "./tokens/service-account-tokens.ts";
