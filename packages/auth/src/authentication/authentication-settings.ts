/** Whom a front door recognises, and by what: plain data, the same in every process that serves. */
import type { JsonObject } from "@quorate/object";
import type { FileUser } from "./file-user.ts";
import type { RequestHeaderSettings } from "./request-header-authenticator.ts";
import type { TokenWebhookSettings } from "./webhook-token-authenticator.ts";

/** What is absent is off, but for strangers. */
export interface AuthenticationSettings {
  /** Front proxies that name users in headers. */
  readonly requestHeader?: RequestHeaderSettings;
  /** Users by name and password. */
  readonly basicUsers?: readonly FileUser[];
  /** Users by token. */
  readonly tokenUsers?: readonly FileUser[];
  /** Whether a token that lies in a secret ends with it; absent: it does. */
  readonly secretTokensEnd?: boolean;
  /** Whether machines may join with tokens that secrets of kube-system describe. */
  readonly bootstrapTokens?: boolean;
  /** Issuers whose signed tokens are taken. */
  readonly jwt?: JwtSettings;
  /** A server of others that knows tokens. */
  readonly webhook?: TokenWebhookSettings;
  /** Who shows no credentials; absent: they may ask, and authorizers decide. */
  readonly anonymous?: AnonymousSettings;
}

/** Issuers as flags or a file name them. */
export interface JwtSettings {
  /** An AuthenticationConfiguration that was checked. */
  readonly configuration: JsonObject;
  /** By which tokens may be signed, as JSON Web Algorithms name them. */
  readonly algorithms: readonly string[];
  /** The file that is read again when it changes. */
  readonly file?: { readonly path: string; readonly hash: string };
}

/** What strangers may ask for. */
export interface AnonymousSettings {
  readonly enabled: boolean;
  /** The only paths; none: any. */
  readonly paths: readonly string[];
}
