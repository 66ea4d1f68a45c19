/**
 * Basic authentication (`Authorization: Basic ...`) from a file. Its passwords are in plain text and never
 * expire, so using it logs a warning.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import { AuthenticationError, type Authenticator, type Credentials } from "./authenticator.ts";
import { type FileUser, userOfFile } from "./file-user.ts";
import type { UserInfo } from "./user-info.ts";

/** Authenticates the users of the file; the last line for a name wins. */
export class BasicAuthenticator implements Authenticator {
  readonly challenge = 'Basic realm="kubernetes-master"';
  readonly #users: ReadonlyMap<string, { readonly secret: Buffer; readonly user: UserInfo }>;

  constructor(users: readonly FileUser[]) {
    this.#users = new Map(
      users.map((one) => [one.name, { secret: hashOf(one.secret), user: userOfFile(one) }]),
    );
  }

  /** Throws AuthenticationError for a wrong password, and in the same words for a wrong name. */
  authenticate({ headers }: Credentials): UserInfo | undefined {
    const encoded = /^basic +(\S+)$/i.exec(headers.authorization?.trim() ?? "")?.[1];
    if (encoded === undefined) return undefined;
    const [, name = "", password = ""] =
      /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, "base64").toString()) ?? [];
    const known = this.#users.get(name);
    // Takes the same time for an unknown name.
    const isRight = timingSafeEqual(hashOf(password), known?.secret ?? hashOf(""));
    if (known !== undefined && isRight) return known.user;
    throw new AuthenticationError("invalid username/password combination");
  }
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
