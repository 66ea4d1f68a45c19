/**
 * The Authenticator port: from what a connection and a request carry to a user. `undefined` means "these are
 * not my credentials", an AuthenticationError "they are, and they are wrong": other authenticators still run,
 * but invalid credentials never fall back to anonymous.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { Meter } from "@quorate/metrics";
import { rejectedToken, type TokenRemarks, type TokenVerdict } from "./token-authenticator.ts";
import type { UserInfo } from "./user-info.ts";

/** The verified certificate of a connection's client, read once when its first request comes. */
export interface ClientCertificate {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** From the subject attribute 1.3.6.1.4.1.57683.2; "" where absent. */
  readonly uid: string;
  /** Lower-case hex of the certificate's SHA-256. */
  readonly sha256: string;
  /** Upper-case hex. */
  readonly serial?: string;
  /** Milliseconds since the epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * Wrong credentials. The message is for the log and for TokenReviews, never for the client that sent them.
 */
export class AuthenticationError extends Error {
  override readonly name = "AuthenticationError";
  /** Why each authenticator that recognized the credentials rejected them. */
  readonly reasons: readonly string[];

  constructor(...reasons: readonly string[]) {
    const different = [...new Set(reasons)];
    super(different.length > 1 ? `[${different.join(", ")}]` : different[0]);
    this.reasons = different;
  }
}

/** All credentials that a request presents. */
export interface Credentials {
  /** Absent if the client sent none, or one that the client CA does not verify. */
  readonly certificate: ClientCertificate | undefined;
  /** A front proxy's certificate, which allows it to pass the user in headers. */
  readonly proxyCertificate?: ClientCertificate | undefined;
  /** There is a certificate, and no trusted CA verifies it. */
  readonly isCertificateUnknown?: boolean;
  /** There is a certificate, and it is revoked. */
  readonly isCertificateRevoked?: boolean | undefined;
  readonly headers: IncomingHttpHeaders;
  /** The values of a header as they were sent; the joined ones are split if it is absent. */
  valuesOf?(name: string): readonly string[];
  /** The decoded path of the request. */
  readonly path: string;
  /** Receives warnings and audit annotations about the credentials. */
  remark?(remarks: TokenRemarks): void;
}

/** Authenticates a request; must return undefined for credentials that it does not recognize. */
export interface Authenticator {
  /** Runs only if no authenticator has rejected the credentials. */
  readonly isFallback?: boolean;
  /** The `WWW-Authenticate` header of a 401. */
  readonly challenge?: string | undefined;
  /** Registers its metrics. */
  measure?(meter: Meter): void;
  /**
   * Throws AuthenticationError, or rejects with it, where it recognizes the credentials and they are wrong.
   */
  authenticate(credentials: Credentials): UserInfo | undefined | Promise<UserInfo | undefined>;
  /** Authenticates the token of a TokenReview; `wanted`: the required audiences, see TokenAudiences. */
  authenticateToken?(token: string, wanted: readonly string[]): Promise<TokenVerdict>;
}

/**
 * The union authenticator: the first user wins. A rejection does not stop the others; if none accepts, all
 * reasons are thrown as one AuthenticationError.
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

  async authenticateToken(token: string, wanted: readonly string[]): Promise<TokenVerdict> {
    const errors: string[] = [];
    for (const member of this.#members) {
      const verdict = await member.authenticateToken?.(token, wanted);
      if (verdict?.user !== undefined) return verdict;
      if (verdict !== undefined) errors.push(...verdict.errors);
    }
    return rejectedToken(...errors);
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
      let result: UserInfo | undefined | Promise<UserInfo | undefined>;
      try {
        result = member.authenticate(credentials);
      } catch (error) {
        return goOn(error);
      }
      if (result instanceof Promise) return result.then((user) => user ?? goOn(), goOn);
      if (result !== undefined) return result;
    }
    if (reasons.length > 0) throw new AuthenticationError(...reasons);
    return undefined;
  }
}

/** Rethrows errors other than AuthenticationError: they are bugs. */
function reasonsOf(error: unknown): readonly string[] {
  if (error === undefined) return [];
  if (error instanceof AuthenticationError) return error.reasons;
  throw error;
}
