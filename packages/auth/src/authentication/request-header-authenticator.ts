/**
 * Users named by a front proxy that has authenticated them itself: it shows a certificate of an authority of
 * its own, and says in headers who asks. An aggregated API server and the API server behind it know each
 * other in the same way.
 */

import type { IncomingHttpHeaders } from "node:http";
import { type Clock, SystemClock } from "@quorate/base";
import { AuthenticationError, type Authenticator, type Credentials } from "./authenticator.ts";
import { extraFromHeaders, type HeaderValues, joinedValues } from "./header-values.ts";
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

/** What --requestheader-* say. Names of headers in any letter case. */
export interface RequestHeaderSettings {
  /** Of the proxies' authority; its text travels with the other certificates, as it may be renewed. */
  readonly caFile: string;
  /** Common names that a proxy may have; none: any. */
  readonly allowedNames: readonly string[];
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraHeadersPrefix: readonly string[];
}

/** The headers that API servers use among themselves. */
export const STANDARD_REQUEST_HEADERS = {
  usernameHeaders: ["X-Remote-User"],
  uidHeaders: ["X-Remote-Uid"],
  groupHeaders: ["X-Remote-Group"],
  extraHeadersPrefix: ["X-Remote-Extra-"],
} as const;

type HeaderNames = Pick<
  RequestHeaderSettings,
  "usernameHeaders" | "uidHeaders" | "groupHeaders" | "extraHeadersPrefix"
>;

/** Believes the headers of who shows a proxy's certificate, and nobody else's. */
export class RequestHeaderAuthenticator implements Authenticator {
  readonly #allowedNames: readonly string[];
  readonly #names: HeaderNames;
  readonly #clock: Clock;

  constructor(settings: Omit<RequestHeaderSettings, "caFile">, clock: Clock = new SystemClock()) {
    this.#clock = clock;
    this.#allowedNames = settings.allowedNames;
    this.#names = lowerCase(settings);
  }

  /** Throws where the certificate is a proxy's that has expired, or is not among the allowed ones. */
  authenticate(credentials: Credentials): UserInfo | undefined {
    const { proxyCertificate, headers } = credentials;
    if (proxyCertificate === undefined) return undefined;
    const { commonName, notAfterMs } = proxyCertificate;
    // Safety: a connection may outlast the certificate that it was made with.
    if (this.#clock.wallMs() >= notAfterMs) throw new AuthenticationError("x509: certificate has expired");
    if (this.#allowedNames.length > 0 && !this.#allowedNames.includes(commonName)) {
      throw new AuthenticationError(`x509: subject with cn=${commonName} is not in the allowed list`);
    }
    const valuesOf: HeaderValues = credentials.valuesOf
      ? (header) => credentials.valuesOf!(header)
      : joinedValues(headers);
    const { usernameHeaders, uidHeaders, groupHeaders, extraHeadersPrefix } = this.#names;
    const name = firstValue(usernameHeaders, valuesOf);
    if (name === "") return undefined;
    return withAuthenticatedGroup({
      name,
      uid: firstValue(uidHeaders, valuesOf),
      groups: groupHeaders.flatMap((header) => valuesOf(header).filter((value) => value !== "")),
      extra: extraFromHeaders(headers, extraHeadersPrefix, valuesOf),
    });
  }
}

/**
 * Takes the headers away by which a proxy names a user, so that nobody behind the API server believes what a
 * client has written into them. `settings`: names beside the standard ones.
 */
export class RequestHeaderRemoval {
  readonly #names: ReadonlySet<string>;
  readonly #prefixes: readonly string[];

  constructor(settings?: HeaderNames) {
    const all = [STANDARD_REQUEST_HEADERS, ...(settings ? [settings] : [])].map(lowerCase);
    this.#names = new Set(
      all.flatMap(({ usernameHeaders, uidHeaders, groupHeaders }) => [
        ...[usernameHeaders, uidHeaders, groupHeaders].flat(),
      ]),
    );
    this.#prefixes = [...new Set(all.flatMap(({ extraHeadersPrefix }) => extraHeadersPrefix))];
  }

  /** Changes `headers` in place. */
  apply(headers: IncomingHttpHeaders): void {
    for (const name in headers) {
      if (this.#names.has(name) || this.#prefixes.some((prefix) => name.startsWith(prefix))) {
        delete headers[name];
      }
    }
  }
}

function lowerCase(names: HeaderNames): HeaderNames {
  const lower = (headers: readonly string[]) => headers.map((header) => header.trim().toLowerCase());
  return {
    usernameHeaders: lower(names.usernameHeaders),
    uidHeaders: lower(names.uidHeaders),
    groupHeaders: lower(names.groupHeaders),
    extraHeadersPrefix: lower(names.extraHeadersPrefix),
  };
}

function firstValue(headers: readonly string[], valuesOf: HeaderValues): string {
  for (const header of headers) {
    const value = valuesOf(header)[0] ?? "";
    if (value !== "") return value;
  }
  return "";
}
