/** For whom signed tokens are meant, and whether that is who has to be meant. */
import { fieldOf, goQuote, type JsonObject, stringsIn } from "@quorate/object";
import type { TokenAudiences } from "./token-authenticator.ts";

/** The audiences that claims name, which may be one text or a list. */
export function audiencesOf(claims: JsonObject): readonly string[] {
  const given = fieldOf(claims, "aud");
  return typeof given === "string" ? [given] : stringsIn(claims, "aud");
}

/**
 * Those wanted that `named` fit, or why there are none. A token that names nobody is meant for the API
 * server.
 */
export function fittingAudiences(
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
