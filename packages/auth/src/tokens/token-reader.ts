/**
 * Reads signed tokens of service accounts (JWT): whose signature it is, not whether the claims still hold.
 * Tokens come with every request of a client, so that what was read is kept.
 */
import { createHash } from "node:crypto";
import { BoundedCache } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import { compactVerify, errors } from "jose";
import type { TokenKey } from "./token-keys.ts";

/** What a token says, or why nobody has to believe it. */
export type SignedClaims =
  | { readonly claims: JsonObject; readonly error?: undefined }
  | { readonly claims?: undefined; readonly error: string };

/** Bound: tokens whose claims are kept; the one that came first goes. */
const KNOWN_MAX = 10_000;

/** Knows the tokens that one of its keys has signed. */
export class TokenReader {
  #keys: ReadonlyMap<string, TokenKey> = new Map();
  /** By the hash of the whole token. */
  readonly #known = new BoundedCache<string, SignedClaims>(KNOWN_MAX);
  /** Several authenticators ask about one token after another. */
  #last = { token: "", hash: "" };

  /** By their names. */
  get keys(): ReadonlyMap<string, TokenKey> {
    return this.#keys;
  }

  /** Knows tokens by other keys from now on. */
  renew(keys: readonly TokenKey[]): void {
    this.#keys = new Map(keys.map((key) => [key.id, key]));
    this.#known.clear();
  }

  /** Whose a token says it is, whoever has signed it; undefined where it is no JWT. */
  issuerOf(token: string): string | undefined {
    const known = this.#known.get(this.#hashOf(token))?.claims;
    return known === undefined ? unverifiedIssuer(token) : issuerIn(known);
  }

  /** What a token says that one of the keys has signed; the same object as long as it is known. */
  async read(token: string): Promise<SignedClaims> {
    const hash = this.#hashOf(token);
    const known = this.#known.get(hash);
    if (known !== undefined) return known;
    const keys = this.#keys;
    const read = await this.#verify(token);
    // What was signed by a key that has gone meanwhile is not to be kept.
    if (read.claims === undefined || keys !== this.#keys) return read;
    this.#known.set(hash, read);
    return read;
  }

  #hashOf(token: string): string {
    if (token !== this.#last.token) {
      this.#last = { token, hash: createHash("sha256").update(token).digest("base64") };
    }
    return this.#last.hash;
  }

  async #verify(token: string): Promise<SignedClaims> {
    const id = keyNameOf(token);
    const named = this.#keys.get(id);
    const keys = named ? [named] : id === "" ? [...this.#keys.values()] : [];
    let error = "invalid signature, no keys found";
    for (const key of keys) {
      try {
        // Safety: the algorithm is the key's; what the token says of it only has to agree.
        const { payload } = await compactVerify(token, key.public, { algorithms: [key.algorithm] });
        const claims = parseObject(Buffer.from(payload).toString("utf8"));
        if (claims === undefined) return { error: "the claims are no JSON object" };
        const malformed = findMalformedClaim(claims);
        return malformed === undefined ? { claims } : { error: `the claim ${malformed} is of a wrong type` };
      } catch (refusal) {
        if (!(refusal instanceof errors.JOSEError)) throw refusal;
        error = refusal.message;
      }
    }
    return { error };
  }
}

/** Whose a token says it is, before anybody has looked at its signature; undefined where it is no JWT. */
export function unverifiedIssuer(token: string): string | undefined {
  return issuerIn(unverifiedClaims(token) ?? {});
}

/** Safety: a claim that can't be read must not count as absent. */
function findMalformedClaim(claims: JsonObject): string | undefined {
  if (![claims.aud ?? []].flat().every((audience) => typeof audience === "string")) return "aud";
  return ["exp", "nbf", "iat"].find((name) => typeof (claims[name] ?? 0) !== "number");
}

function issuerIn({ iss: issuer }: JsonObject): string | undefined {
  return typeof issuer === "string" ? issuer : undefined;
}

/** What a token says, before anybody has looked at its signature; undefined where it is no JWT. */
function unverifiedClaims(token: string): JsonObject | undefined {
  const parts = token.split(".", 4);
  return parts.length === 3 ? parseObject(Buffer.from(parts[1]!, "base64url").toString("utf8")) : undefined;
}

/** What a token calls the key that has signed it; "" where it does not say. */
export function keyNameOf(token: string): string {
  const head = token.slice(0, Math.max(token.indexOf("."), 0));
  const name = parseObject(Buffer.from(head, "base64url").toString("utf8"))?.["kid"];
  return typeof name === "string" ? name : "";
}

function parseObject(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text);
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return isObject ? (value as JsonObject) : undefined;
  } catch {
    return undefined;
  }
}
