/**
 * The registered JWT claims (audience, validity period), read as go-oidc's struct reads them: names match in
 * any case, a time may be a number in a string, and a claim of another type rejects the token. Safety: a
 * claim that can't be read never counts as absent.
 */
import { isObject, type JsonObject, type JsonValue } from "@quorate/object";

/** Times in milliseconds; 0 where absent. */
export interface RegisteredClaims {
  readonly issuer: string;
  readonly audiences: readonly string[];
  readonly expiresAtMs: number;
  readonly notBeforeMs: number;
}

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** Throws an Error that names the claim. */
export function readRegisteredClaims(claims: JsonObject): RegisteredClaims {
  const read = { issuer: "", audiences: [] as string[], expiresAtMs: 0, notBeforeMs: 0 };
  for (const [name, value = null] of Object.entries(claims)) {
    switch (name.replaceAll("ſ", "s").toLowerCase()) {
      case "iss":
        read.issuer = value === null ? read.issuer : stringOf(name, value);
        break;
      case "aud":
        read.audiences = (Array.isArray(value) ? value : [value]).map((one) => stringOf(name, one));
        break;
      case "exp":
        read.expiresAtMs = timeOf(name, value);
        break;
      case "nbf":
        read.notBeforeMs = value === null ? 0 : timeOf(name, value);
        break;
      case "iat":
        timeOf(name, value);
        break;
      case "sub":
      case "nonce":
      case "at_hash":
        stringOf(name, value);
        break;
      case "_claim_names":
        for (const source of valuesOf(name, value)) stringOf(name, source);
        break;
      case "_claim_sources":
        for (const source of valuesOf(name, value)) valuesOf(name, source);
        break;
    }
  }
  return read;
}

function fail(name: string, what: string): never {
  throw new Error(`oidc: failed to unmarshal claims: ${name} must be ${what}`);
}

function stringOf(name: string, value: JsonValue | undefined): string {
  return typeof value === "string" ? value : value === null ? "" : fail(name, "a string");
}

function valuesOf(name: string, value: JsonValue | undefined): (JsonValue | undefined)[] {
  return isObject(value) ? Object.values(value) : value === null ? [] : fail(name, "an object");
}

function timeOf(name: string, value: JsonValue): number {
  const seconds = typeof value === "string" && NUMBER.test(value) ? Number(value) : value;
  const isTime = typeof seconds === "number" && Number.isFinite(seconds);
  return isTime ? Math.trunc(seconds) * 1000 : fail(name, "a number of seconds");
}
