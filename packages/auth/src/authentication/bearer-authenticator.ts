/** Bearer token authentication (`Authorization: Bearer ...`). */
import type { Meter } from "@quorate/metrics";
import { AuthenticationError, type Authenticator, type Credentials } from "./authenticator.ts";
import { type TokenAuthenticator, type TokenVerdict, UNKNOWN_TOKEN } from "./token-authenticator.ts";
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

const UNKNOWN = "invalid bearer token";
const EXTRA_SPACE =
  "the provided Authorization header contains extra space before the bearer token, and is ignored";

/** Passes a request's token to the token authenticators. */
export class BearerAuthenticator implements Authenticator {
  readonly #tokens: TokenAuthenticator;
  readonly #audiences: readonly string[];

  /** `audiences` are the API server's. */
  constructor(tokens: TokenAuthenticator, audiences: readonly string[]) {
    this.#tokens = tokens;
    this.#audiences = audiences;
  }

  measure(meter: Meter): void {
    this.#tokens.measure?.(meter);
  }

  /** Rejects with AuthenticationError for an unknown token. */
  authenticate(credentials: Credentials): undefined | Promise<UserInfo> {
    const { authorization } = credentials.headers;
    if (authorization === undefined) return undefined;
    const token = tokenIn(authorization);
    if (token === "") credentials.remark?.({ warnings: [EXTRA_SPACE] });
    return token ? this.#userOf(token, credentials) : undefined;
  }

  /** `wanted`: the required audiences; none: the API server's. */
  async authenticateToken(token: string, wanted: readonly string[]): Promise<TokenVerdict> {
    const shown = tokenIn(`Bearer ${token}`);
    if (!shown) return UNKNOWN_TOKEN;
    const own = this.#audiences;
    const audiences = { wanted: wanted.length > 0 ? wanted : own, own };
    const verdict = await this.#tokens.authenticateToken(shown, audiences);
    return verdict.user === undefined ? verdict : { ...verdict, user: withAuthenticatedGroup(verdict.user) };
  }

  async #userOf(token: string, credentials: Credentials): Promise<UserInfo> {
    const audiences = { wanted: this.#audiences, own: this.#audiences };
    const verdict = await this.#tokens.authenticateToken(token, audiences);
    if (verdict.warnings || verdict.annotations) credentials.remark?.(verdict);
    if (verdict.user !== undefined) return withAuthenticatedGroup(verdict.user);
    throw new AuthenticationError(...(verdict.errors.length > 0 ? verdict.errors : [UNKNOWN]));
  }
}

/** Undefined where the header has another scheme; "" where an extra space precedes the token. */
function tokenIn(authorization: string): string | undefined {
  const [scheme, token] = authorization.trim().split(" ", 2);
  return scheme!.toLowerCase() === "bearer" ? token : undefined;
}
