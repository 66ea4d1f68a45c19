/** Audience checks of signed tokens. */
import { fieldOf, goQuote, type JsonObject, stringsIn } from "@quorate/object";
import type { TokenAudiences } from "./token-authenticator.ts";

/** The `aud` claim, which may be one string or a list. */
export function audiencesOf(claims: JsonObject): readonly string[] {
  const given = fieldOf(claims, "aud");
  return typeof given === "string" ? [given] : stringsIn(claims, "aud");
}

/**
 * The wanted audiences that are in `named`, or an error if none is. A token without an audience has the API
 * server's.
 */
export function matchingAudiences(
  named: readonly string[],
  { wanted, own }: TokenAudiences,
): readonly string[] | string {
  const given = named.length > 0 ? named : own;
  const fitting = wanted.filter((audience) => given.includes(audience));
  if (fitting.length > 0 || own.length === 0) return fitting;
  return `token audiences ${quotedList(given)} is invalid for the target audiences ${quotedList(wanted)}`;
}

function quotedList(texts: readonly string[]): string {
  return `[${texts.map(goQuote).join(" ")}]`;
}
