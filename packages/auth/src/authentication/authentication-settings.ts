/** The authentication settings: plain data, the same in every API server process. */
import type { JsonObject } from "@quorate/object";
import type { FileUser } from "./file-user.ts";
import type { RequestHeaderSettings } from "./request-header-authenticator.ts";
import type { TokenWebhookSettings } from "./webhook-token-authenticator.ts";

/** Absent methods are off, except anonymous authentication. */
export interface AuthenticationSettings {
  /** Front proxies that name users in headers. */
  readonly requestHeader?: RequestHeaderSettings;
  /** Users by name and password. */
  readonly basicUsers?: readonly FileUser[];
  /** Static tokens. */
  readonly tokenUsers?: readonly FileUser[];
  /** --service-account-lookup: whether a legacy token ends with its Secret; absent: true. */
  readonly secretTokensEnd?: boolean;
  /** Whether bootstrap tokens (Secrets in kube-system) are accepted. */
  readonly bootstrapTokens?: boolean;
  /** JWT and OIDC issuers. */
  readonly jwt?: JwtSettings;
  /** The token authentication webhook. */
  readonly webhook?: TokenWebhookSettings;
  /** Anonymous requests; absent: they are accepted, and authorizers decide. */
  readonly anonymous?: AnonymousSettings;
}

/** Issuers as flags or a file name them. */
export interface JwtSettings {
  /** A validated AuthenticationConfiguration. */
  readonly configuration: JsonObject;
  /** The accepted signing algorithms, by their JWA names. */
  readonly algorithms: readonly string[];
  /** The file that is reloaded on change. */
  readonly file?: { readonly path: string; readonly hash: string };
}

/** Where anonymous requests are accepted. */
export interface AnonymousSettings {
  readonly enabled: boolean;
  /** The only paths; none: any. */
  readonly paths: readonly string[];
}
