/**
 * All authenticators of a front door, in the order in which they are asked. It is the reference's: what is
 * known here goes before what others have to be asked for.
 */
import type { Clock, Log } from "@quorate/base";
import type { ConfigurationSource } from "@quorate/config";
import type { ObjectStores } from "@quorate/registry";
import type { Connect } from "@quorate/webhook";
import type { ServiceAccountTokens } from "../tokens/service-account-tokens.ts";
import { AnonymousAuthenticator } from "./anonymous-authenticator.ts";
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

/** What authenticators stand on. */
export interface AuthenticationGround {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
  /** Absent: there are no tokens of service accounts. */
  readonly tokens?: ServiceAccountTokens | undefined;
  /** Tells this server apart from others, in metrics. */
  readonly serverId?: string | undefined;
  /** The file of --authentication-config; absent: it is not followed. */
  readonly source?: ConfigurationSource | undefined;
  /** Told what becomes of its changes. */
  readonly reloads?: ReloadMeter;
  /** The proxy into the cluster's network; absent where there is none. */
  readonly connectInCluster?: Connect | undefined;
}

/** What becomes of the changes of a configuration file. */
export interface ReloadMeter {
  configured(hash: string): void;
  reloaded(isSuccess: boolean): void;
}

/** All authenticators as one. */
export interface RunningAuthentication {
  readonly authenticator: Authenticator;
  close(): void;
}

/** Issuers of tokens need not answer yet. */
export async function openAuthentication(
  settings: AuthenticationSettings,
  ground: AuthenticationGround,
): Promise<RunningAuthentication> {
  const { requestHeader, basicUsers, tokenUsers, secretTokensEnd, bootstrapTokens, anonymous } = settings;
  const { stores, clock, tokens } = ground;
  // What reads signed tokens of others is loaded only where there are some.
  const issuers =
    settings.jwt && (await import("./jwt/followed-issuers.ts")).followIssuers(settings.jwt, ground);
  const webhook = settings.webhook && new WebhookTokenAuthenticator(settings.webhook, clock);
  const webhookMs = settings.webhook?.cacheMs ?? 0;
  const bearers = new TokenAuthenticatorList([
    ...(tokenUsers ? [new TokenFileAuthenticator(tokenUsers)] : []),
    ...(tokens ? [new SecretTokenAuthenticator(tokens, ground, secretTokensEnd)] : []),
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
