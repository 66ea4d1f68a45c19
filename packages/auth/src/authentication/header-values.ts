/**
 * The values of request headers as they were sent. Node joins headers that come more than once with a comma,
 * which names of groups and users may have in themselves (`cn=admins, ou=groups`).
 */
import type { IncomingHttpHeaders } from "node:http";

/** The values of one header, by its name in lower case; none where it was not sent. */
export type HeaderValues = (name: string) => readonly string[];

/** For callers that have only the joined headers. */
export function joinedValues(headers: IncomingHttpHeaders): HeaderValues {
  return (name) => {
    const value = headers[name];
    if (value === undefined) return [];
    return Array.isArray(value) ? value : value.split(", ");
  };
}

/**
 * The extra attributes of a user, by the rest of each header's name that begins with one of the prefixes. The
 * rest is percent-encoded, since header names allow few characters.
 */
export function extraFromHeaders(
  headers: IncomingHttpHeaders,
  prefixes: readonly string[],
  valuesOf: HeaderValues,
): Record<string, string[]> {
  const extra = new Map<string, string[]>();
  for (const prefix of prefixes) {
    for (const header in headers) {
      if (!header.startsWith(prefix)) continue;
      const key = unescapedKey(header.slice(prefix.length));
      extra.set(key, [...(extra.get(key) ?? []), ...valuesOf(header)]);
    }
  }
  // Unlike an assignment it makes a key of `__proto__`, too.
  return Object.fromEntries(extra);
}

function unescapedKey(encoded: string): string {
  try {
    return decodeURIComponent(encoded);
  } catch {
    return encoded;
  }
}
