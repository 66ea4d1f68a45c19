/**
 * The Authenticator port: from what a connection and a request carry to a user. `undefined` means "these are
 * not my credentials", an AuthenticationError "they are, and they are wrong": others are asked all the same,
 * but nobody with wrong credentials is let in as somebody without.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { Meter } from "@quorate/metrics";
import { refusedToken, type TokenRemarks, type TokenVerdict } from "./token-authenticator.ts";
import type { UserInfo } from "./user-info.ts";

/** The verified certificate of a connection's client, read once when its first request comes. */
export interface ClientCertificate {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** From the subject attribute 1.3.6.1.4.1.57683.2; "" where absent. */
  readonly uid: string;
  /** Lower-case hex of the certificate's SHA-256. */
  readonly sha256: string;
  /** Milliseconds since the epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Wrong credentials. The message is for the log and for reviews of tokens, never for who sent them. */
export class AuthenticationError extends Error {
  override readonly name = "AuthenticationError";
  /** Why each authenticator that knew the credentials refused them. */
  readonly reasons: readonly string[];

  constructor(...reasons: readonly string[]) {
    const different = [...new Set(reasons)];
    super(different.length > 1 ? `[${different.join(", ")}]` : different[0]);
    this.reasons = different;
  }
}

/** All that a request shows of who it comes from. */
export interface Credentials {
  /** Absent where the client sent none or one that no authority of users vouches for. */
  readonly certificate: ClientCertificate | undefined;
  /** A front proxy's, which may say in headers for whom it speaks. */
  readonly proxyCertificate?: ClientCertificate | undefined;
  /** There is a certificate, and nobody vouches for it. */
  readonly isCertificateUnknown?: boolean;
  readonly headers: IncomingHttpHeaders;
  /** The values of a header as they were sent; the joined ones are taken apart where it is absent. */
  valuesOf?(name: string): readonly string[];
  /** The decoded path of the request. */
  readonly path: string;
  /** Takes what else there is to say of the credentials. */
  remark?(remarks: TokenRemarks): void;
}

/** Tells who makes a request; must not answer for credentials that it does not know. */
export interface Authenticator {
  /** Asked only where nobody has refused the credentials. */
  readonly isFallback?: boolean;
  /** What `WWW-Authenticate` tells those who are refused. */
  readonly challenge?: string | undefined;
  /** Gives it the meter that its metrics are kept with. */
  measure?(meter: Meter): void;
  /** Throws AuthenticationError, or rejects with it, where it knows the credentials and they are wrong. */
  authenticate(credentials: Credentials): UserInfo | undefined | Promise<UserInfo | undefined>;
  /**
   * Whose a token is that somebody else was shown; `wanted`: for whom it has to be meant, see
   * TokenAudiences.
   */
  judgeToken?(token: string, wanted: readonly string[]): Promise<TokenVerdict>;
}

/**
 * Asks each in turn; the first user counts. Who refuses the credentials doesn't keep others from knowing
 * them; where nobody does, all reasons are thrown as one AuthenticationError.
 */
export class AuthenticatorList implements Authenticator {
  readonly challenge: string | undefined;
  readonly #members: readonly Authenticator[];

  constructor(members: readonly Authenticator[]) {
    this.#members = members;
    this.challenge = members.find((member) => member.challenge !== undefined)?.challenge;
  }

  measure(meter: Meter): void {
    for (const member of this.#members) member.measure?.(meter);
  }

  authenticate(credentials: Credentials): UserInfo | undefined | Promise<UserInfo | undefined> {
    return this.#from(0, credentials, []);
  }

  async judgeToken(token: string, wanted: readonly string[]): Promise<TokenVerdict> {
    const errors: string[] = [];
    for (const member of this.#members) {
      const verdict = await member.judgeToken?.(token, wanted);
      if (verdict?.user !== undefined) return verdict;
      if (verdict !== undefined) errors.push(...verdict.errors);
    }
    return refusedToken(...errors);
  }

  /** Stays synchronous as long as the members do. */
  #from(
    start: number,
    credentials: Credentials,
    reasons: readonly string[],
  ): UserInfo | undefined | Promise<UserInfo | undefined> {
    for (let i = start; i < this.#members.length; i++) {
      const member = this.#members[i]!;
      if (reasons.length > 0 && member.isFallback) continue;
      const goOn = (error?: unknown) => this.#from(i + 1, credentials, [...reasons, ...reasonsOf(error)]);
      let answer: UserInfo | undefined | Promise<UserInfo | undefined>;
      try {
        answer = member.authenticate(credentials);
      } catch (error) {
        return goOn(error);
      }
      if (answer instanceof Promise) return answer.then((user) => user ?? goOn(), goOn);
      if (answer !== undefined) return answer;
    }
    if (reasons.length > 0) throw new AuthenticationError(...reasons);
    return undefined;
  }
}

/** Throws what is no refusal but a defect. */
function reasonsOf(error: unknown): readonly string[] {
  if (error === undefined) return [];
  if (error instanceof AuthenticationError) return error.reasons;
  throw error;
}
