/** Maps a token's claims to a user by the issuer's `claimMappings`: by claim and prefix, or by expression. */
import type { Program } from "@quorate/cel";
import { type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { UserInfo } from "../user-info.ts";
import { evaluate, programOf } from "./claim-expressions.ts";

const CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";
const TEXT_OR_TEXTS = "expression must return a string or a list of strings";

interface Mapping {
  readonly claim: string;
  readonly prefix: string;
  readonly program: Program | undefined;
}

/** The claims of a token, and the same as expressions read them. */
export interface TokenClaims {
  readonly claims: JsonObject;
  readonly readable: unknown;
}

/** The mappings of one issuer, already validated. */
export class ClaimMapping {
  readonly #username: Mapping;
  readonly #groups: Mapping;
  readonly #uid: Mapping;
  readonly #extra: readonly { readonly key: string; readonly program: Program }[];

  constructor(mappings: JsonObject) {
    this.#username = mappingOf(objectIn(mappings, "username"));
    this.#groups = mappingOf(objectIn(mappings, "groups"));
    this.#uid = mappingOf(objectIn(mappings, "uid"));
    this.#extra = objectsIn(mappings, "extra").map((one) => ({
      key: stringIn(one, "key"),
      program: programOf(stringIn(one, "valueExpression"), "claims", false),
    }));
  }

  /** The claim that the groups come from, where it is one. */
  get groupsClaim(): string {
    return this.#groups.claim;
  }

  /** Throws an Error that names the claim or the expression. */
  userOf(token: TokenClaims): UserInfo {
    return {
      name: this.#nameOf(token),
      groups: this.#groupsOf(token),
      uid: this.#uidOf(token),
      extra: this.#extraOf(token),
    };
  }

  #nameOf(token: TokenClaims): string {
    const { claim, prefix, program } = this.#username;
    const { claims } = token;
    const name = program
      ? evaluated("username", program, token, textOnly("username"))
      : readClaim(claims, claim, "username claims");
    if (name === "") {
      throw new Error(`oidc: empty username via ${program ? "CEL expression" : "claim"} is not allowed`);
    }
    if (claim === "email" && Object.hasOwn(claims, "email_verified")) {
      const isVerified = claims["email_verified"];
      if (typeof isVerified !== "boolean") {
        throw new Error(`oidc: parse 'email_verified' claim: ${notOfType(isVerified, "bool")}`);
      }
      if (!isVerified) throw new Error("oidc: email not verified");
    }
    return prefix + name;
  }

  #groupsOf(token: TokenClaims): readonly string[] {
    const { claim, prefix, program } = this.#groups;
    if (program) return evaluated("group", program, token, (value) => textsOf(value));
    if (claim === "" || !Object.hasOwn(token.claims, claim)) return [];
    const value = token.claims[claim];
    // Compat: some use a claim like `role`, which is one string.
    const groups = typeof value === "string" ? [value] : (value ?? []);
    if (Array.isArray(groups) && groups.every((group) => typeof group === "string" || group === null)) {
      return groups.map((group) => prefix + (group ?? ""));
    }
    throw new Error(`oidc: parse groups claim "${claim}": ${notOfType(value, "string")}`);
  }

  #uidOf(token: TokenClaims): string {
    const { claim, program } = this.#uid;
    if (program) return evaluated("uid", program, token, textOnly("uid"));
    return claim === "" ? "" : readClaim(token.claims, claim, "uid claim");
  }

  #extraOf(token: TokenClaims): Record<string, readonly string[]> {
    const id = stringIn(token.claims, "jti");
    const entries = this.#extra.map(({ key, program }) => {
      const read = (value: unknown): string[] => textsOf(value, `${program.source}: `);
      return [key, evaluated("extra", program, token, read)] as const;
    });
    return Object.fromEntries([
      ...(id === "" ? [] : [[CREDENTIAL_ID, [`JTI=${id}`]] as const]),
      ...entries.filter(([, values]) => values.length > 0),
    ]);
  }
}

function mappingOf(given: JsonObject): Mapping {
  const expression = stringIn(given, "expression");
  return {
    claim: stringIn(given, "claim"),
    prefix: stringIn(given, "prefix"),
    program: expression === "" ? undefined : programOf(expression, "claims", false),
  };
}

function readClaim(claims: JsonObject, claim: string, what: string): string {
  const value = Object.hasOwn(claims, claim) ? claims[claim] : undefined;
  if (typeof value === "string") return value;
  const why = value === undefined ? "claim not present" : notOfType(value, "string");
  throw new Error(`oidc: parse ${what} "${claim}": ${why}`);
}

/** In Go's words. */
export function notOfType(value: unknown, type: string): string {
  const given = Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value;
  return `json: cannot unmarshal ${given} into Go value of type ${type}`;
}

function evaluated<T>(
  what: string,
  program: Program,
  { readable }: TokenClaims,
  read: (value: unknown) => T,
): T {
  try {
    return read(evaluate(program, { claims: readable }));
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new Error(`oidc: error evaluating ${what} claim expression: ${why}`, { cause: error });
  }
}

function textOnly(what: string): (value: unknown) => string {
  return (value) => {
    if (typeof value === "string") return value;
    throw new Error(`${what} claim expression must return a string`);
  };
}

/** Empty strings are dropped. */
function textsOf(value: unknown, source = ""): string[] {
  const texts = value === null ? [] : typeof value === "string" ? [value] : value;
  if (!Array.isArray(texts) || !texts.every((text) => typeof text === "string"))
    throw new Error(source + TEXT_OR_TEXTS);
  return texts.filter((text) => text !== "");
}
