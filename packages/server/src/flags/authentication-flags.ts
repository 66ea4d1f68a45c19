/**
 * The flags of `quorate serve` that say by what credentials clients are known, with kube-apiserver's names
 * and defaults, and the files that they name.
 */
import { resolve } from "node:path";
import {
  type AuthenticationSettings,
  type ServiceAccountIssuer,
  STANDARD_REQUEST_HEADERS,
} from "@quorate/auth";
import { CodedError } from "@quorate/base";
import { readUserFile } from "../configuration/read-user-file.ts";
import { readWebhookKubeconfig } from "../configuration/webhook-kubeconfig.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, duration, list, oneOf, texts } from "./flag-values.ts";
import { anonymousIn, OIDC_FLAGS, type OidcFlags, readJwtSettings } from "./oidc-flags.ts";

/** What commander hands over. */
export interface AuthenticationFlags extends OidcFlags {
  readonly anonymousAuth?: boolean;
  readonly apiAudiences?: string[];
  readonly basicAuthFile?: string;
  readonly enableBootstrapTokenAuth: boolean;
  readonly tokenAuthFile?: string;
  readonly authenticationTokenWebhookConfigFile?: string;
  readonly authenticationTokenWebhookVersion: "v1" | "v1beta1";
  readonly authenticationTokenWebhookCacheTtl: number;
  readonly serviceAccountIssuer: string[];
  readonly serviceAccountExtendTokenExpiration: boolean;
  readonly serviceAccountJwksUri?: string;
  readonly serviceAccountLookup: boolean;
  readonly serviceAccountSigningEndpoint?: string;
  /** Milliseconds; 0: any. */
  readonly serviceAccountMaxTokenExpiration: number;
  readonly requestheaderClientCaFile?: string;
  readonly requestheaderAllowedNames?: string[];
  readonly requestheaderUsernameHeaders?: string[];
  readonly requestheaderUidHeaders?: string[];
  readonly requestheaderGroupHeaders?: string[];
  readonly requestheaderExtraHeadersPrefix?: string[];
}

/** Listed under a heading of their own. */
export const AUTHENTICATION_FLAGS: readonly FlagRow[] = [
  [
    "--anonymous-auth [boolean]",
    "whether who shows no credentials may ask, as system:anonymous (default: true)",
    boolean,
  ],
  ["--api-audiences <names>", "for whom tokens must be meant (default: --service-account-issuer)", list],
  ["--token-auth-file <file>", 'users by token: lines of token,name,uid,"groups"'],
  ["--basic-auth-file <file>", 'users by password: lines of password,name,uid,"groups"; best not used'],
  [
    "--enable-bootstrap-token-auth [boolean]",
    "whether machines may join with tokens of secrets in kube-system",
    boolean,
    false,
  ],
  [
    "--service-account-issuer <name>",
    "issuer of service-account tokens; of several the first signs, all are accepted",
    texts,
    ["https://kubernetes.default.svc"],
  ],
  ["--service-account-jwks-uri <url>", "where others find the keys of these tokens (default: here)"],
  ["--service-account-lookup [boolean]", "whether tokens that lie in secrets end with them", boolean, true],
  [
    "--service-account-max-token-expiration <duration>",
    "longest life of a service-account token (0: any)",
    duration,
    0,
  ],
  [
    "--service-account-signing-endpoint <socket>",
    "Unix socket of a program that signs these tokens, in place of keys in files",
  ],
  [
    "--service-account-extend-token-expiration [boolean]",
    "whether pods' tokens are taken for a year, with a note in the audit log",
    boolean,
    true,
  ],
  ...OIDC_FLAGS,
  ["--authentication-token-webhook-config-file <file>", "kubeconfig of a server that knows tokens"],
  [
    "--authentication-token-webhook-version <version>",
    "of the TokenReviews that it is sent: v1beta1 or v1",
    oneOf("v1beta1", "v1"),
    "v1beta1",
  ],
  ["--authentication-token-webhook-cache-ttl <duration>", "how long its answers count", duration, 120_000],
  [
    "--requestheader-client-ca-file <file>",
    "authority of front proxies, which name users in headers (default: made in the data directory)",
  ],
  ["--requestheader-allowed-names <names>", "common names that a proxy may have (default: any)", list],
  ["--requestheader-username-headers <names>", "headers that name the user, as X-Remote-User", list],
  ["--requestheader-uid-headers <names>", "headers with its uid, as X-Remote-Uid", list],
  ["--requestheader-group-headers <names>", "headers that name its groups, as X-Remote-Group", list],
  [
    "--requestheader-extra-headers-prefix <names>",
    "beginnings of headers with what else is known of it, as X-Remote-Extra-",
    list,
  ],
];

function refuse(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** A front proxy of the cluster's own: who vouches for it, and its common name. */
export interface OwnFrontProxy {
  readonly caFile: string;
  readonly commonName: string;
}

/** What settings are made with, beside the flags. */
export interface AuthenticationSources {
  /** Trusted where no other authority of front proxies is given. */
  readonly ownProxy: OwnFrontProxy | undefined;
  /** Takes what is allowed and better not done. */
  readonly warn: (text: string) => void;
  /** Whether an authorizer lets everybody do everything: strangers are not even asked then. */
  readonly allowsEverything?: boolean;
}

/** Reads the files; throws BAD_FLAGS that names flag, file and fix. */
export async function readAuthenticationSettings(
  flags: AuthenticationFlags,
  { ownProxy, warn, allowsEverything = false }: AuthenticationSources,
): Promise<AuthenticationSettings> {
  const requestHeader = requestHeaderOf(flags, ownProxy);
  const { basicAuthFile, tokenAuthFile, anonymousAuth } = flags;
  const webhookFile = flags.authenticationTokenWebhookConfigFile;
  const jwt = await readJwtSettings(flags, flags.serviceAccountIssuer);
  let anonymous = anonymousIn(jwt?.configuration, anonymousAuth);
  if (allowsEverything && anonymous?.enabled !== false) {
    anonymous = { enabled: false, paths: [] };
    warn(
      "requests without credentials are refused, as the authorizer AlwaysAllow would let them do everything",
    );
  }
  if (basicAuthFile !== undefined) {
    warn("--basic-auth-file: passwords in a file never end; certificates and tokens are safer");
  }
  return {
    requestHeader,
    tokenUsers:
      tokenAuthFile === undefined
        ? undefined
        : await readUserFile({
            flag: "--token-auth-file",
            file: tokenAuthFile,
            secret: "token",
            warn,
          }),
    basicUsers:
      basicAuthFile === undefined
        ? undefined
        : await readUserFile({
            flag: "--basic-auth-file",
            file: basicAuthFile,
            secret: "password",
            warn,
          }),
    secretTokensEnd: flags.serviceAccountLookup,
    bootstrapTokens: flags.enableBootstrapTokenAuth,
    jwt,
    webhook:
      webhookFile === undefined
        ? undefined
        : {
            endpoint: await readWebhookKubeconfig("--authentication-token-webhook-config-file", webhookFile),
            version: flags.authenticationTokenWebhookVersion,
            cacheMs: flags.authenticationTokenWebhookCacheTtl,
          },
    anonymous,
  };
}

const HOUR_MS = 3_600_000;
const MAX_EXPIRATION_SECONDS = 2 ** 32;
const ABSTRACT_SOCKET = /^@([\w-]+\.)*[\w-]+$/;

/** How tokens of service accounts are issued. Throws BAD_FLAGS that names flag and fix. */
export function serviceAccountIssuerOf(flags: AuthenticationFlags): ServiceAccountIssuer {
  const names = flags.serviceAccountIssuer;
  for (const [at, name] of names.entries()) {
    if (name.includes(":") && !URL.canParse(name)) {
      refuse(`--service-account-issuer ${name} has a colon, and is no URL`);
    }
    if (names.indexOf(name) < at) refuse(`--service-account-issuer ${name} is given twice: leave one out`);
  }
  const { serviceAccountJwksUri: jwksUri, serviceAccountMaxTokenExpiration: maxMs } = flags;
  if (jwksUri !== undefined && !/^https:\/\/./.test(jwksUri)) {
    refuse(`--service-account-jwks-uri ${jwksUri} must be an https URL`);
  }
  if (maxMs !== 0 && (maxMs < HOUR_MS || maxMs / 1000 > MAX_EXPIRATION_SECONDS)) {
    refuse("--service-account-max-token-expiration must be between 1 hour and 2^32 seconds");
  }
  const socket = flags.serviceAccountSigningEndpoint;
  if (socket?.startsWith("@") && !ABSTRACT_SOCKET.test(socket)) {
    refuse(
      `--service-account-signing-endpoint ${socket} must have letters, digits, "-", "_" and dots after the @`,
    );
  }
  return {
    issuer: names[0]!,
    otherIssuers: names.slice(1),
    audiences: flags.apiAudiences,
    jwksUri,
    maxExpirationSeconds: maxMs !== 0 ? maxMs / 1000 : undefined,
    extendsExpiration: flags.serviceAccountExtendTokenExpiration,
    signingSocket: socket ? (socket.startsWith("@") ? socket : resolve(socket)) : undefined,
  };
}

function requestHeaderOf(
  flags: AuthenticationFlags,
  own: OwnFrontProxy | undefined,
): AuthenticationSettings["requestHeader"] {
  const uidHeaders = flags.requestheaderUidHeaders;
  if (uidHeaders && !uidHeaders.some((name) => name.toLowerCase() === "x-remote-uid")) {
    refuse("--requestheader-uid-headers needs X-Remote-Uid among them: aggregated API servers send that one");
  }
  const file = flags.requestheaderClientCaFile;
  const caFile = file === undefined ? own?.caFile : resolve(file);
  if (caFile === undefined) return undefined;
  const standard =
    file === undefined
      ? { ...STANDARD_REQUEST_HEADERS, allowedNames: [own!.commonName] }
      : { allowedNames: [], usernameHeaders: [], uidHeaders: [], groupHeaders: [], extraHeadersPrefix: [] };
  return {
    caFile,
    allowedNames: flags.requestheaderAllowedNames ?? standard.allowedNames,
    usernameHeaders: flags.requestheaderUsernameHeaders ?? standard.usernameHeaders,
    uidHeaders: uidHeaders ?? standard.uidHeaders,
    groupHeaders: flags.requestheaderGroupHeaders ?? standard.groupHeaders,
    extraHeadersPrefix: flags.requestheaderExtraHeadersPrefix ?? standard.extraHeadersPrefix,
  };
}
