/** Parses the Impersonate-* headers of a request, without changing their values. */
import type { IncomingHttpHeaders } from "node:http";
import { badRequest, goQuote } from "@quorate/object";
import { extraFromHeaders, type HeaderValues, joinedValues } from "../authentication/header-values.ts";

/** The values of the headers; absent ones are empty. */
export interface WantedUser {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

const PREFIX = "impersonate-";
const EXTRA_PREFIX = "impersonate-extra-";

/** Whether any of the headers is there: most requests have none. */
export function impersonates(headers: IncomingHttpHeaders): boolean {
  for (const name in headers) {
    if (name.startsWith(EXTRA_PREFIX) || name === "impersonate-group") return true;
    // Compat: an empty user or uid is none.
    if ((name === "impersonate-user" || name === "impersonate-uid") && headers[name] !== "") return true;
  }
  return false;
}

/**
 * Throws a 400 if groups, UID or extras are impersonated without a user. `sentValues` gives the values of a
 * header as they were sent; without it joined ones are split at their commas.
 */
export function readWantedUser(
  headers: IncomingHttpHeaders,
  sentValues: HeaderValues = joinedValues(headers),
): WantedUser {
  const wanted = {
    name: sentValues(`${PREFIX}user`)[0] ?? "",
    uid: sentValues(`${PREFIX}uid`)[0] ?? "",
    groups: sentValues(`${PREFIX}group`),
    // Safety: permissions are checked per value, so a key must not lose its empty one.
    extra: extraFromHeaders(headers, [EXTRA_PREFIX], sentValues),
  };
  if (wanted.name !== "") return wanted;
  throw badRequest(`requested ${goText(wanted)} without impersonating a user name`);
}

/** Compat: clients know this message with the value as Go prints it. */
function goText({ name, uid, groups, extra }: WantedUser): string {
  const list = (values: readonly string[]): string => `[]string{${values.map(goQuote).join(", ")}}`;
  const entries = Object.entries(extra).map(([key, values]) => `${goQuote(key)}:${list(values)}`);
  const fields = [
    `Name:${goQuote(name)}`,
    `UID:${goQuote(uid)}`,
    `Groups:${groups.length === 0 ? "[]string(nil)" : list(groups)}`,
    `Extra:map[string][]string${entries.length === 0 ? "(nil)" : `{${entries.join(", ")}}`}`,
  ];
  return `&user.DefaultInfo{${fields.join(", ")}}`;
}
