/**
 * The authentication flags of `quorate serve`, with kube-apiserver's names and defaults, and the files that
 * they name.
 */
import { resolve } from "node:path";
import {
  type AuthenticationSettings,
  type ServiceAccountIssuer,
  STANDARD_REQUEST_HEADERS,
} from "@quorate/auth";
import { CodedError } from "@quorate/base";
import { readKubeconfig } from "@quorate/client/kubeconfig";
import { readUserFile } from "../configuration/read-user-file.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, duration, list, oneOf, texts } from "./flag-values.ts";
import { anonymousIn, OIDC_FLAGS, type OidcFlags, readJwtSettings } from "./oidc-flags.ts";

/** The parsed flags, as commander returns them. */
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
  /** Milliseconds; 0: no limit. */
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
    "allow requests without credentials, as system:anonymous (default: true)",
    boolean,
  ],
  ["--api-audiences <names>", "accepted token audiences (default: --service-account-issuer)", list],
  ["--token-auth-file <file>", 'static token file: CSV lines of token,name,uid,"groups"'],
  ["--basic-auth-file <file>", 'basic auth (discouraged): CSV lines of password,name,uid,"groups"'],
  [
    "--enable-bootstrap-token-auth [boolean]",
    "accept bootstrap tokens (Secrets in kube-system), with which nodes join",
    boolean,
    false,
  ],
  [
    "--service-account-issuer <name>",
    "issuer of service account tokens; if repeated, the first issues and all are accepted",
    texts,
    ["https://kubernetes.default.svc"],
  ],
  ["--service-account-jwks-uri <url>", "JWKS URI in the OIDC discovery document (default: this server)"],
  ["--service-account-lookup [boolean]", "reject legacy tokens whose Secret is deleted", boolean, true],
  [
    "--service-account-max-token-expiration <duration>",
    "maximum lifetime of a service account token (0: no limit)",
    duration,
    0,
  ],
  [
    "--service-account-signing-endpoint <socket>",
    "Unix socket of an external JWT signer, instead of key files",
  ],
  [
    "--service-account-extend-token-expiration [boolean]",
    "extend projected tokens to one year, and annotate late use in the audit log",
    boolean,
    true,
  ],
  ...OIDC_FLAGS,
  ["--authentication-token-webhook-config-file <file>", "kubeconfig of the token authentication webhook"],
  [
    "--authentication-token-webhook-version <version>",
    "API version of the TokenReviews sent to it: v1beta1 or v1",
    oneOf("v1beta1", "v1"),
    "v1beta1",
  ],
  [
    "--authentication-token-webhook-cache-ttl <duration>",
    "how long its responses are cached",
    duration,
    120_000,
  ],
  [
    "--requestheader-client-ca-file <file>",
    "CA bundle that verifies front proxies, which pass the user in headers (default: generated)",
  ],
  ["--requestheader-allowed-names <names>", "allowed common names of front proxies (default: any)", list],
  ["--requestheader-username-headers <names>", "headers with the user name, like X-Remote-User", list],
  ["--requestheader-uid-headers <names>", "headers with the user's UID, like X-Remote-Uid", list],
  ["--requestheader-group-headers <names>", "headers with the user's groups, like X-Remote-Group", list],
  [
    "--requestheader-extra-headers-prefix <names>",
    "prefixes of headers with the user's extra fields, like X-Remote-Extra-",
    list,
  ],
];

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** The cluster's generated front proxy identity: its CA and its common name. */
export interface OwnFrontProxy {
  readonly caFile: string;
  readonly commonName: string;
}

/** Inputs of the settings other than flags. */
export interface AuthenticationSources {
  /** Trusted if --requestheader-client-ca-file is not given. */
  readonly ownProxy: OwnFrontProxy | undefined;
  /** Receives warnings about discouraged settings. */
  readonly warn: (text: string) => void;
  /** Whether the authorizer is AlwaysAllow, which turns anonymous authentication off. */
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
    warn("anonymous requests are rejected, since the AlwaysAllow authorizer would let them do everything");
  }
  if (basicAuthFile !== undefined) {
    warn("--basic-auth-file: passwords in a file never expire; certificates and tokens are safer");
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
            endpoint: await readKubeconfig("--authentication-token-webhook-config-file", webhookFile),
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
      fail(`--service-account-issuer ${name} has a colon, and is no URL`);
    }
    if (names.indexOf(name) < at) fail(`--service-account-issuer ${name} is given twice: leave one out`);
  }
  const { serviceAccountJwksUri: jwksUri, serviceAccountMaxTokenExpiration: maxMs } = flags;
  if (jwksUri !== undefined && !/^https:\/\/./.test(jwksUri)) {
    fail(`--service-account-jwks-uri ${jwksUri} must be an https URL`);
  }
  if (maxMs !== 0 && (maxMs < HOUR_MS || maxMs / 1000 > MAX_EXPIRATION_SECONDS)) {
    fail("--service-account-max-token-expiration must be between 1 hour and 2^32 seconds");
  }
  const socket = flags.serviceAccountSigningEndpoint;
  if (socket?.startsWith("@") && !ABSTRACT_SOCKET.test(socket)) {
    fail(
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
    fail("--requestheader-uid-headers needs X-Remote-Uid among them: aggregated API servers send that one");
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
