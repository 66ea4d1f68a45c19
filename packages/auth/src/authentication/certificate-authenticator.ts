/**
 * Client certificate authentication (mTLS): the common name is the user, the organizations are the groups.
 * One UserInfo per certificate object, so that the requests of a connection share it.
 */
import type { Clock } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import {
  AuthenticationError,
  type Authenticator,
  type ClientCertificate,
  type Credentials,
} from "./authenticator.ts";
import { type UserInfo, withAuthenticatedGroup } from "./user-info.ts";

const HOUR = 3_600;
const DAY = 24 * HOUR;
const REMAINING_BOUNDS = [
  ...[0, HOUR / 2, HOUR, 2 * HOUR, 6 * HOUR, 12 * HOUR, DAY, 2 * DAY, 4 * DAY, 7 * DAY],
  ...[30 * DAY, 90 * DAY, 180 * DAY, 360 * DAY],
];
const CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";

/** Recognises verified client certificates. */
export class CertificateAuthenticator implements Authenticator {
  readonly #clock: Clock;
  #remaining: { observe(value: number): void } | undefined;
  readonly #users = new WeakMap<ClientCertificate, UserInfo>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  measure(meter: Meter): void {
    const name = "apiserver_client_certificate_expiration_seconds";
    const help = "Distribution of the remaining lifetime on the certificate used to authenticate a request.";
    this.#remaining = meter.histogram(name, help, REMAINING_BOUNDS).child({});
  }

  /** Throws for a certificate that is not trusted, has no common name, or has expired since the handshake. */
  authenticate(credentials: Credentials): UserInfo | undefined {
    const { certificate } = credentials;
    if (certificate === undefined) {
      if (credentials.isCertificateRevoked) throw new AuthenticationError("x509: certificate is revoked");
      if (!credentials.isCertificateUnknown && !credentials.proxyCertificate) return undefined;
      throw new AuthenticationError("x509: certificate signed by unknown authority");
    }
    if (certificate.commonName === "") throw new AuthenticationError("x509: certificate without common name");
    const now = this.#clock.wallMs();
    this.#remaining?.observe((certificate.notAfterMs - now) / 1000);
    if (now >= certificate.notAfterMs || now < certificate.notBeforeMs) {
      throw new AuthenticationError("x509: certificate has expired or is not yet valid");
    }
    let user = this.#users.get(certificate);
    if (user === undefined) {
      user = userOf(certificate);
      this.#users.set(certificate, user);
    }
    return user;
  }
}

function userOf(certificate: ClientCertificate): UserInfo {
  return withAuthenticatedGroup({
    name: certificate.commonName,
    uid: certificate.uid,
    groups: certificate.organizations,
    extra: { [CREDENTIAL_ID]: [`X509SHA256=${certificate.sha256}`] },
  });
}
