/**
 * Verifies the signatures of service account tokens (JWT); it does not validate the claims. Results are
 * cached, since a client sends its token with every request.
 */
import { createHash } from "node:crypto";
import { BoundedCache } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { TokenKey } from "./token-keys.ts";

/** A token's claims, or why its signature is not valid. */
export type SignedClaims =
  | { readonly claims: JsonObject; readonly error?: undefined }
  | { readonly claims?: undefined; readonly error: string };

/** Bound: tokens whose claims are cached. */
const CACHE_SIZE_MAX = 10_000;

/** Loaded with the first token, and kept: each `import()` resolves its module again. */
let jose: [typeof import("jose/jws/compact/verify"), typeof import("jose/errors")] | undefined;

/** Verifies tokens with its keys. */
export class TokenReader {
  #keys: ReadonlyMap<string, TokenKey> = new Map();
  /** By the hash of the whole token. */
  readonly #cache = new BoundedCache<string, SignedClaims>(CACHE_SIZE_MAX);
  /** Several authenticators check the same token in a row. */
  #last = { token: "", hash: "" };

  /** By key ID. */
  get keys(): ReadonlyMap<string, TokenKey> {
    return this.#keys;
  }

  /** Replaces the keys. */
  renew(keys: readonly TokenKey[]): void {
    this.#keys = new Map(keys.map((key) => [key.id, key]));
    this.#cache.clear();
  }

  /** A token's unverified issuer; undefined if it is not a JWT. */
  issuerOf(token: string): string | undefined {
    const known = this.#cache.get(this.#hashOf(token))?.claims;
    return known === undefined ? unverifiedIssuer(token) : issuerIn(known);
  }

  /** The claims of a token that one of the keys has signed; the same object while it is cached. */
  async read(token: string): Promise<SignedClaims> {
    const hash = this.#hashOf(token);
    const known = this.#cache.get(hash);
    if (known !== undefined) return known;
    const keys = this.#keys;
    const read = await this.#verify(token);
    // Don't cache a token whose key was removed meanwhile.
    if (read.claims === undefined || keys !== this.#keys) return read;
    this.#cache.set(hash, read);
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
    jose ??= await Promise.all([import("jose/jws/compact/verify"), import("jose/errors")]);
    const [{ compactVerify }, { JOSEError }] = jose;
    let error = "invalid signature, no keys found";
    for (const key of keys) {
      try {
        // Safety: the key determines the algorithm; the token's `alg` only has to agree.
        const { payload } = await compactVerify(token, key.public, { algorithms: [key.algorithm] });
        const claims = parseObject(Buffer.from(payload).toString("utf8"));
        if (claims === undefined) return { error: "the claims are no JSON object" };
        const malformed = findMalformedClaim(claims);
        return malformed === undefined ? { claims } : { error: `the claim ${malformed} is of a wrong type` };
      } catch (rejection) {
        if (!(rejection instanceof JOSEError)) throw rejection;
        error = rejection.message;
      }
    }
    return { error };
  }
}

/** A token's unverified issuer; undefined if it is not a JWT. */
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

/** A token's unverified claims; undefined if it is not a JWT. */
function unverifiedClaims(token: string): JsonObject | undefined {
  const parts = token.split(".", 4);
  return parts.length === 3 ? parseObject(Buffer.from(parts[1]!, "base64url").toString("utf8")) : undefined;
}

/** The `kid` of a token's header; "" if it has none. */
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
