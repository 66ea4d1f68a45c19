/**
 * The authenticator chain of an API server, in kube-apiserver's order: local checks come before remote calls.
 */

import { AnonymousAuthenticator } from "./anonymous-authenticator.ts";
import type { AuthenticationDependencies } from "./authentication-dependencies.ts";
import type { AuthenticationSettings } from "./authentication-settings.ts";
import { type Authenticator, AuthenticatorList } from "./authenticator.ts";
import { BasicAuthenticator } from "./basic-authenticator.ts";
import { BearerAuthenticator } from "./bearer-authenticator.ts";
import { BootstrapTokenAuthenticator } from "./bootstrap-token-authenticator.ts";
import { CertificateAuthenticator } from "./certificate-authenticator.ts";
import { RequestHeaderAuthenticator } from "./request-header-authenticator.ts";
import { SecretTokenAuthenticator } from "./secret-token-authenticator.ts";
import { ServiceAccountAuthenticator } from "./service-account-authenticator.ts";
import { TokenAuthenticatorList } from "./token-authenticator.ts";
import { TokenCache } from "./token-cache.ts";
import { TokenFileAuthenticator } from "./token-file-authenticator.ts";
import { WebhookTokenAuthenticator } from "./webhook-token-authenticator.ts";

/** All authenticators as one. */
export interface RunningAuthentication {
  readonly authenticator: Authenticator;
  close(): void;
}

/** JWT issuers need not be reachable yet. */
export async function openAuthentication(
  settings: AuthenticationSettings,
  dependencies: AuthenticationDependencies,
): Promise<RunningAuthentication> {
  const { requestHeader, basicUsers, tokenUsers, secretTokensEnd, bootstrapTokens, anonymous } = settings;
  const { stores, clock, log, tokens } = dependencies;
  // The JWT code is loaded only if an issuer is configured.
  const issuers =
    settings.jwt && (await import("./jwt/running-issuers.ts")).startIssuers(settings.jwt, dependencies);
  const webhook = settings.webhook && new WebhookTokenAuthenticator(settings.webhook, clock, log);
  const webhookMs = settings.webhook?.cacheMs ?? 0;
  const bearers = new TokenAuthenticatorList([
    ...(tokenUsers ? [new TokenFileAuthenticator(tokenUsers)] : []),
    ...(tokens ? [new SecretTokenAuthenticator(tokens, dependencies, secretTokensEnd)] : []),
    ...(tokens ? [new ServiceAccountAuthenticator(tokens, stores, clock)] : []),
    ...(bootstrapTokens ? [new BootstrapTokenAuthenticator(stores, clock)] : []),
    ...(issuers ? [issuers.authenticator] : []),
    ...(webhook ? [new TokenCache(webhook, clock, { successMs: webhookMs, unknownMs: webhookMs })] : []),
  ]);
  const authenticator = new AuthenticatorList([
    ...(requestHeader ? [new RequestHeaderAuthenticator(requestHeader, clock)] : []),
    new CertificateAuthenticator(clock),
    ...(basicUsers ? [new BasicAuthenticator(basicUsers)] : []),
    new BearerAuthenticator(bearers, tokens?.audiences ?? []),
    ...(anonymous?.enabled === false ? [] : [new AnonymousAuthenticator(anonymous?.paths)]),
  ]);
  return {
    authenticator,
    close: () => {
      issuers?.close();
      webhook?.close();
    },
  };
}
