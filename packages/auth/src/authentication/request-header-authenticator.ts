/**
 * Request header (front proxy) authentication: a proxy with a certificate of the front proxy CA passes the
 * user in headers. API aggregation passes users to aggregated API servers in the same way.
 */

import type { IncomingHttpHeaders } from "node:http";
import { type Clock, SystemClock } from "@quorate/base";
import { AuthenticationError, type Authenticator, type Credentials } from "./authenticator.ts";
import { extraFromHeaders, type HeaderValues, joinedValues } from "./header-values.ts";
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

/** The --requestheader-* flags. Header names are case-insensitive. */
export interface RequestHeaderSettings {
  /** The front proxy CA's file; its PEM is passed with the other certificates, since it may be reloaded. */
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

/** Trusts the headers only if the client presents a front proxy certificate. */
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
 * Removes the front proxy headers, so that no backend trusts what a client has written into them. `settings`:
 * names in addition to the standard ones.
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
