/**
 * JWT (OIDC) authentication for one issuer: verifies signature, audience and validity period, maps the claims
 * to a user, and applies the claim and user validation rules.
 */
import { type Clock, type Log, messageOf } from "@quorate/base";
import type { Program } from "@quorate/cel";
import { goQuote, type JsonObject, objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import type { Connect, DocumentRoute } from "@quorate/webhook";
import { unverifiedIssuer } from "../../tokens/token-reader.ts";
import {
  rejectedToken,
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  tokenOfAnyAudience,
  UNKNOWN_TOKEN,
} from "../token-authenticator.ts";
import type { UserInfo } from "../user-info.ts";
import { evaluate, forExpressions, programOf, userValue } from "./claim-expressions.ts";
import { ClaimMapping, notOfType } from "./claim-mapping.ts";
import { withDistributedClaim } from "./distributed-claims.ts";
import { IssuerKeys } from "./issuer-keys.ts";
import type { JwtMetrics } from "./jwt-metrics.ts";
import { readRegisteredClaims } from "./registered-claims.ts";

/** The dependencies that all JWT authenticators share. */
export interface JwtDependencies {
  readonly clock: Clock;
  readonly log: Log;
  /** The accepted signing algorithms. */
  readonly algorithms: readonly string[];
  readonly metrics: JwtMetrics;
  /** For issuers of `egressSelectorType: cluster`. */
  readonly connectInCluster?: Connect | undefined;
}

interface Rule {
  readonly program: Program;
  readonly message: string;
}

const NBF_LEEWAY_MS = 60_000;
const OTHER_ISSUERS_MAX = 16;
/** The largest time that a Date can hold. */
const TIME_MS_MAX = 8.64e15;
/** Google's tokens may leave the scheme out. */
const GOOGLE = "https://accounts.google.com";

/** A token's unverified issuer, spelled as in configurations. */
export function issuerOfToken(token: string): string | undefined {
  return withScheme(unverifiedIssuer(token));
}

function withScheme(issuer: string | undefined): string | undefined {
  return `https://${issuer}` === GOOGLE ? GOOGLE : issuer;
}

/** Authenticates the tokens of its issuer. */
export class JwtAuthenticator implements TokenAuthenticator {
  readonly issuer: string;
  readonly #dependencies: JwtDependencies;
  readonly #route: DocumentRoute;
  readonly #audiences: readonly string[];
  readonly #keys: IssuerKeys;
  /** The keys of the issuers of distributed claims. */
  readonly #otherKeys = new Map<string, IssuerKeys>();
  readonly #mapping: ClaimMapping;
  readonly #requiredClaims: readonly (readonly [name: string, value: string])[];
  readonly #claimRules: readonly Rule[];
  readonly #userRules: readonly Rule[];

  /** `given`: an entry of `jwt`, already validated. */
  constructor(given: JsonObject, dependencies: JwtDependencies) {
    const issuer = objectIn(given, "issuer");
    this.issuer = stringIn(issuer, "url");
    this.#dependencies = dependencies;
    this.#route = {
      authority: stringIn(issuer, "certificateAuthority") || undefined,
      connect:
        stringIn(issuer, "egressSelectorType") === "cluster" ? dependencies.connectInCluster : undefined,
    };
    this.#audiences = stringsIn(issuer, "audiences");
    this.#keys = this.#keysOf(this.issuer, stringIn(issuer, "discoveryURL"));
    this.#mapping = new ClaimMapping(objectIn(given, "claimMappings"));
    const rules = objectsIn(given, "claimValidationRules");
    this.#requiredClaims = rules
      .filter((rule) => stringIn(rule, "claim") !== "")
      .map((rule) => [stringIn(rule, "claim"), stringIn(rule, "requiredValue")]);
    this.#claimRules = rulesOf(rules, "claims");
    this.#userRules = rulesOf(objectsIn(given, "userValidationRules"), "user");
  }

  /** Why its tokens can't be verified; undefined where they can. */
  get problem(): string | undefined {
    const { problem } = this.#keys;
    return problem && `oidc: authenticator for issuer ${goQuote(this.issuer)} is not healthy: ${problem}`;
  }

  /** Resolves after the first attempt to fetch the keys, successful or not. */
  start(): Promise<void> {
    return this.#keys.start();
  }

  close(): void {
    for (const keys of [this.#keys, ...this.#otherKeys.values()]) keys.stop();
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    if (issuerOfToken(token) !== this.issuer) return UNKNOWN_TOKEN;
    const { clock, metrics } = this.#dependencies;
    const startedAt = clock.now();
    try {
      const user = await this.#userOf(token);
      metrics.authenticated(this.issuer, true, clock.now() - startedAt);
      return tokenOfAnyAudience(user, audiences);
    } catch (error) {
      metrics.authenticated(this.issuer, false, clock.now() - startedAt);
      return rejectedToken(messageOf(error));
    }
  }

  async #userOf(token: string): Promise<UserInfo> {
    if (this.#keys.problem !== undefined) throw new Error("oidc: authenticator not initialized");
    const own = await this.#read(this.#keys, this.issuer, token).catch((error: unknown) => {
      throw new Error(`oidc: verify token: ${messageOf(error)}`, { cause: error });
    });
    const claims = await withDistributedClaim(own, this.#mapping.groupsClaim, {
      ...this.#route,
      read: (issuer, other) => this.#readOther(issuer, other),
    }).catch((error: unknown) => {
      throw new Error(`oidc: could not expand distributed claims: ${messageOf(error)}`, { cause: error });
    });
    const readable = forExpressions(claims);
    const user = this.#mapping.userOf({ claims, readable });
    this.#requireClaims(claims);
    requireRules(this.#claimRules, { claims: readable }, "claim validation expression");
    if (this.#userRules.length > 0) {
      requireRules(this.#userRules, { user: userValue(user) }, "user info validation rule");
    }
    return user;
  }

  /** The claims of a token with a valid signature, audience and validity period. */
  async #read(keys: IssuerKeys, issuer: string, token: string): Promise<JsonObject> {
    const payload = await keys.verify(token, this.#dependencies.algorithms);
    const claims = JSON.parse(payload.toString("utf8")) as JsonObject;
    const { audiences, expiresAtMs, notBeforeMs, ...registered } = readRegisteredClaims(claims);
    const named = withScheme(registered.issuer);
    if (named !== issuer) {
      const what = "oidc: id token issued by a different provider";
      throw new Error(`${what}, expected ${goQuote(issuer)} got ${goQuote(named ?? "")}`);
    }
    if (!audiences.some((audience) => this.#audiences.includes(audience))) {
      const [wanted, got] = [this.#audiences, audiences].map((all) => `[${all.map(goQuote).join(" ")}]`);
      const expected = this.#audiences.length === 1 ? goQuote(this.#audiences[0]!) : `in ${wanted}`;
      throw new Error(`oidc: expected audience ${expected} got ${got}`);
    }
    const now = this.#dependencies.clock.wallMs();
    if (expiresAtMs < now) {
      throw new Error(`oidc: token is expired (Token Expiry: ${timeText(expiresAtMs)})`);
    }
    if (notBeforeMs > now + NBF_LEEWAY_MS) {
      const when = `before the nbf (not before) time: ${timeText(notBeforeMs)}`;
      throw new Error(`oidc: current time ${timeText(now)} ${when}`);
    }
    return claims;
  }

  async #readOther(issuer: string, token: string): Promise<JsonObject> {
    if (issuer === this.issuer) return this.#read(this.#keys, issuer, token);
    if (!issuer.startsWith("https://")) throw new Error(`issuer ${goQuote(issuer)} is no https URL`);
    let keys = this.#otherKeys.get(issuer);
    if (keys === undefined) {
      if (this.#otherKeys.size >= OTHER_ISSUERS_MAX) throw new Error("claims are at too many issuers");
      keys = this.#keysOf(issuer, "");
      this.#otherKeys.set(issuer, keys);
    }
    await keys.start();
    if (keys.problem !== undefined)
      throw new Error(`verifier not initialized for issuer: ${goQuote(issuer)}`);
    return this.#read(keys, issuer, token);
  }

  #keysOf(url: string, discoveryUrl: string): IssuerKeys {
    const { clock, log, metrics } = this.#dependencies;
    return new IssuerKeys(
      { url, discoveryUrl: discoveryUrl || undefined, ...this.#route },
      { clock, log, fetched: (keySet) => metrics.keysFetched(url, keySet) },
    );
  }

  #requireClaims(claims: JsonObject): void {
    for (const [name, wanted] of this.#requiredClaims) {
      if (!Object.hasOwn(claims, name)) {
        throw new Error(`oidc: required claim ${name} not present in ID token`);
      }
      const value = claims[name];
      if (typeof value !== "string")
        throw new Error(`oidc: parse claim ${name}: ${notOfType(value, "string")}`);
      if (value !== wanted) {
        const why = `Got = ${value}, want = ${wanted}`;
        throw new Error(`oidc: required claim ${name} value does not match. ${why}`);
      }
    }
  }
}

function rulesOf(given: readonly JsonObject[], variable: "claims" | "user"): Rule[] {
  return given
    .filter((rule) => stringIn(rule, "expression") !== "")
    .map((rule) => ({
      program: programOf(stringIn(rule, "expression"), variable, true),
      message: stringIn(rule, "message"),
    }));
}

function requireRules(rules: readonly Rule[], variables: Record<string, unknown>, what: string): void {
  for (const { program, message } of rules) {
    let why: string | undefined;
    try {
      const isRight = evaluate(program, variables);
      if (isRight === true) continue;
      why = `validation expression '${program.source}' failed: ${message}`;
    } catch (error) {
      why = messageOf(error);
    }
    throw new Error(`oidc: error evaluating ${what}: ${why}`);
  }
}

/** `2026-12-18 04:41:56 +0000 UTC` */
function timeText(ms: number): string {
  if (!Number.isFinite(ms) || Math.abs(ms) > TIME_MS_MAX) return String(ms);
  return `${new Date(ms).toISOString().replace("T", " ").slice(0, -5)} +0000 UTC`;
}
