/**
 * The JWT and OIDC authentication flags of `quorate serve`, with kube-apiserver's names and defaults:
 * --authentication-config for any number of issuers, or --oidc-* for one.
 */
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import type { AnonymousSettings, JwtSettings } from "@quorate/auth";
import { CodedError, messageOf } from "@quorate/base";
import { hasField, isTrueIn, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import { configurationSource } from "../configuration/configuration-source.ts";
import type { FlagRow } from "./flag-rows.ts";
import { list, pairs } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface OidcFlags {
  readonly authenticationConfig?: string;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcCaFile?: string;
  readonly oidcUsernameClaim?: string;
  readonly oidcUsernamePrefix?: string;
  readonly oidcGroupsClaim?: string;
  readonly oidcGroupsPrefix?: string;
  readonly oidcSigningAlgs?: string[];
  readonly oidcRequiredClaim?: Readonly<Record<string, string>>;
}

/** The flag's name, for messages about reloads. */
export const AUTHENTICATION_CONFIG = "--authentication-config";

/** Listed with the authentication flags. */
export const OIDC_FLAGS: readonly FlagRow[] = [
  [
    `${AUTHENTICATION_CONFIG} <file>`,
    "JWT issuers and anonymous access (AuthenticationConfiguration); reloaded on change",
  ],
  ["--oidc-issuer-url <url>", "URL of the OpenID Connect issuer whose tokens are accepted"],
  ["--oidc-client-id <id>", "client ID that must be in the token's audience"],
  ["--oidc-ca-file <file>", "CA bundle that verifies the OIDC issuer (default: the system's)"],
  ["--oidc-username-claim <name>", "claim with the user name (default: sub)"],
  [
    "--oidc-username-prefix <text>",
    "prefix of user names; - for none (default: the issuer URL and #, none for the claim email)",
  ],
  ["--oidc-groups-claim <name>", "claim that holds the groups"],
  ["--oidc-groups-prefix <text>", "prefix of group names"],
  ["--oidc-required-claim <name=value>", "a claim that tokens must have; may be given several times", pairs],
  ["--oidc-signing-algs <names>", "accepted JWT signing algorithms (default: RS256)", list],
];

const ALGORITHMS = ["ES256", "ES384", "ES512", "PS256", "PS384", "PS512", "RS256", "RS384", "RS512"];

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** undefined where no issuer is named; throws BAD_FLAGS. `ownIssuers` are those of service accounts. */
export async function readJwtSettings(
  flags: OidcFlags,
  ownIssuers: readonly string[],
): Promise<JwtSettings | undefined> {
  const given = Object.entries(flags).filter(([name, value]) => /^oidc/.test(name) && value !== undefined);
  const { authenticationConfig: file } = flags;
  if (file === undefined) return given.length === 0 ? undefined : readFlags(flags, ownIssuers);
  if (given.length > 0) fail(`${AUTHENTICATION_CONFIG} and --oidc-* flags are mutually exclusive`);
  const path = resolve(file);
  const { content, hash } = await configurationSource(AUTHENTICATION_CONFIG, path).read();
  const configuration = await checked(`${AUTHENTICATION_CONFIG} ${path}`, (read) =>
    read.readJwtConfiguration(content, ownIssuers),
  );
  return { configuration, algorithms: ALGORITHMS, file: { path, hash } };
}

/** The anonymous access settings of the file, or else of --anonymous-auth. */
export function anonymousIn(
  configuration: JsonObject | undefined,
  flag: boolean | undefined,
): AnonymousSettings | undefined {
  if (!hasField(configuration, "anonymous")) {
    return flag === undefined ? undefined : { enabled: flag, paths: [] };
  }
  if (flag !== undefined) {
    fail(`--anonymous-auth can't be set where ${AUTHENTICATION_CONFIG} has the field anonymous`);
  }
  const anonymous = objectIn(configuration, "anonymous");
  const paths = objectsIn(anonymous, "conditions").map((condition) => stringIn(condition, "path"));
  return { enabled: isTrueIn(anonymous, "enabled"), paths };
}

/** Converts the --oidc-* flags to a configuration with one issuer. */
async function readFlags(flags: OidcFlags, ownIssuers: readonly string[]): Promise<JwtSettings> {
  const { oidcIssuerUrl: url, oidcClientId: client, oidcSigningAlgs: algorithms = ["RS256"] } = flags;
  if (!url || !client) {
    fail("--oidc-issuer-url and --oidc-client-id must be given together when any --oidc-* flag is");
  }
  const unknown = algorithms.find((name) => !ALGORITHMS.includes(name));
  if (unknown !== undefined) fail(`--oidc-signing-algs ${unknown} must be of ${ALGORITHMS.join(", ")}`);
  const { oidcUsernameClaim: claim = "sub", oidcUsernamePrefix: given = "", oidcGroupsClaim: groups } = flags;
  // Compat: user names are prefixed with their issuer, except email addresses, which are globally unique.
  const usual = claim === "email" ? "" : `${url}#`;
  const prefix = given === "-" ? "" : given || usual;
  const authority = flags.oidcCaFile && (await readAuthority(flags.oidcCaFile));
  const issuer = { url, audiences: [client], ...(authority && { certificateAuthority: authority }) };
  const rules = Object.entries(flags.oidcRequiredClaim ?? {}).map(([name, requiredValue]) => ({
    claim: name,
    requiredValue,
  }));
  const claimMappings = {
    username: { claim, prefix },
    ...(groups && { groups: { claim: groups, prefix: flags.oidcGroupsPrefix ?? "" } }),
  };
  const configuration = await checked("--oidc-*", (read) =>
    read.requireJwtConfiguration(
      { jwt: [{ issuer, claimMappings, claimValidationRules: rules }] },
      ownIssuers,
    ),
  );
  return { configuration, algorithms };
}

async function readAuthority(file: string): Promise<string> {
  return readFile(file, "utf8").catch((error: unknown) =>
    fail(`--oidc-ca-file ${file} can't be read: ${messageOf(error)}`),
  );
}

type Reading = typeof import("@quorate/auth/jwt-configuration");

async function checked(what: string, read: (reading: Reading) => JsonObject): Promise<JsonObject> {
  const reading = await import("@quorate/auth/jwt-configuration");
  try {
    return read(reading);
  } catch (error) {
    fail(`${what}: ${messageOf(error)}`);
  }
}
