/** Static token authentication, from a file that is read at the start. */
import { type FileUser, userOfFile } from "./file-user.ts";
import {
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  tokenOfAnyAudience,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";
import type { UserInfo } from "./user-info.ts";

/** Authenticates the tokens of the file; the last line for a token wins. */
export class TokenFileAuthenticator implements TokenAuthenticator {
  readonly #users: ReadonlyMap<string, UserInfo>;

  constructor(users: readonly FileUser[]) {
    this.#users = new Map(users.map((one) => [one.secret, userOfFile(one)]));
  }

  authenticateToken(token: string, audiences: TokenAudiences): TokenVerdict {
    const user = this.#users.get(token);
    return user === undefined ? UNKNOWN_TOKEN : tokenOfAnyAudience(user, audiences);
  }
}
