/**
 * The TokenAuthenticator port: whose a bearer token is, and for whom it is meant. A TokenReview names the
 * audiences that the token has to be meant for, and learns which of them fit; a request to the API server has
 * to show one that is meant for the API server.
 */
import type { Meter } from "@quorate/metrics";
import type { UserInfo } from "./user-info.ts";

/** Who a token may be meant for. */
export interface TokenAudiences {
  /** One of these at least. */
  readonly wanted: readonly string[];
  /** The API server's own: all that tokens without audiences are good for. */
  readonly own: readonly string[];
}

/** What else there is to say of a token. */
export interface TokenRemarks {
  /** For who uses it. */
  readonly warnings?: readonly string[];
  /** For the audit log. */
  readonly annotations?: Readonly<Record<string, string>>;
}

/** What is known of a token. */
export interface TokenVerdict extends TokenRemarks {
  /** Absent where the token is nobody's, or not meant for what was asked. */
  readonly user?: UserInfo;
  /** Those wanted that the token is meant for. */
  readonly audiences: readonly string[];
  /** Why there is no user; none where nobody knows the token. */
  readonly errors: readonly string[];
}

/** Knows tokens of one kind; says `UNKNOWN_TOKEN` of all others. */
export interface TokenAuthenticator {
  /** Gives it the meter that its metrics are kept with. */
  measure?(meter: Meter): void;
  judgeToken(token: string, audiences: TokenAudiences): TokenVerdict | Promise<TokenVerdict>;
}

/** The verdict on a token that is not of the kind that an authenticator knows. */
export const UNKNOWN_TOKEN: TokenVerdict = Object.freeze({ audiences: [], errors: [] });

/** The verdict on a token that is known and wrong. */
export function refusedToken(...errors: readonly string[]): TokenVerdict {
  return { audiences: [], errors };
}

/** The verdict on the token of a user that says nothing of audiences: it is good for the API server's own. */
export function tokenOfAnyAudience(user: UserInfo, { wanted, own }: TokenAudiences): TokenVerdict {
  const audiences = wanted.filter((audience) => own.includes(audience));
  return wanted.length > 0 && audiences.length === 0 ? UNKNOWN_TOKEN : { user, audiences, errors: [] };
}

/** Asks each in turn; the first user counts. Who refuses a token doesn't keep others from knowing it. */
export class TokenAuthenticatorList implements TokenAuthenticator {
  readonly #members: readonly TokenAuthenticator[];

  constructor(members: readonly TokenAuthenticator[]) {
    this.#members = members;
  }

  measure(meter: Meter): void {
    for (const member of this.#members) member.measure?.(meter);
  }

  async judgeToken(token: string, audiences: TokenAudiences): Promise<TokenVerdict> {
    const errors: string[] = [];
    for (const member of this.#members) {
      const answer = member.judgeToken(token, audiences);
      const verdict = answer instanceof Promise ? await answer : answer;
      if (verdict.user !== undefined) return verdict;
      errors.push(...verdict.errors);
    }
    return errors.length === 0 ? UNKNOWN_TOKEN : refusedToken(...errors);
  }
}
