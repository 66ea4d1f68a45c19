/**
 * The TokenAuthenticator port: a bearer token's user and audiences. A TokenReview names the audiences that it
 * accepts, and gets those that match; a request to the API server needs the API server's audience.
 */
import type { Meter } from "@quorate/metrics";
import type { UserInfo } from "./user-info.ts";

/** The audiences of a token check. */
export interface TokenAudiences {
  /** The token must have at least one of these. */
  readonly wanted: readonly string[];
  /** The API server's audiences, which tokens without an audience are assumed to have. */
  readonly own: readonly string[];
}

/** Warnings and audit annotations about a token. */
export interface TokenRemarks {
  /** For the client. */
  readonly warnings?: readonly string[];
  /** For the audit log. */
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The result of authenticating a token. */
export interface TokenVerdict extends TokenRemarks {
  /** Absent if the token is unknown, invalid, or has none of the wanted audiences. */
  readonly user?: UserInfo;
  /** The wanted audiences that the token has. */
  readonly audiences: readonly string[];
  /** Why there is no user; empty if no authenticator recognized the token. */
  readonly errors: readonly string[];
}

/** Authenticates tokens of one kind; returns `UNKNOWN_TOKEN` for all others. */
export interface TokenAuthenticator {
  /** Registers its metrics. */
  measure?(meter: Meter): void;
  authenticateToken(token: string, audiences: TokenAudiences): TokenVerdict | Promise<TokenVerdict>;
}

/** The result for a token that an authenticator does not recognize. */
export const UNKNOWN_TOKEN: TokenVerdict = Object.freeze({ audiences: [], errors: [] });

/** The result for a token that is recognized and invalid. */
export function rejectedToken(...errors: readonly string[]): TokenVerdict {
  return { audiences: [], errors };
}

/** The result for a valid token without audiences: it has the API server's. */
export function tokenOfAnyAudience(user: UserInfo, { wanted, own }: TokenAudiences): TokenVerdict {
  const audiences = wanted.filter((audience) => own.includes(audience));
  return wanted.length > 0 && audiences.length === 0 ? UNKNOWN_TOKEN : { user, audiences, errors: [] };
}

/** The union of token authenticators: the first user wins. A rejection does not stop the others. */
export class TokenAuthenticatorList implements TokenAuthenticator {
  readonly #members: readonly TokenAuthenticator[];

  constructor(members: readonly TokenAuthenticator[]) {
    this.#members = members;
  }

  measure(meter: Meter): void {
    for (const member of this.#members) member.measure?.(meter);
  }

  async authenticateToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const errors: string[] = [];
    for (const member of this.#members) {
      const result = member.authenticateToken(token, audiences);
      const verdict = result instanceof Promise ? await result : result;
      if (verdict.user !== undefined) return verdict;
      errors.push(...verdict.errors);
    }
    return errors.length === 0 ? UNKNOWN_TOKEN : rejectedToken(...errors);
  }
}
