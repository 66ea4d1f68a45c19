/**
 * Authenticates the request. If no authenticator accepts it, the response is a 401 and the connection is
 * closed. The credentials are then removed from the headers, so that nothing after this filter forwards them.
 */
import type { IncomingHttpHeaders } from "node:http";
import {
  AuthenticationError,
  type Authenticator,
  type Credentials,
  isProbe,
  type PresentedCertificate,
  RequestHeaderRemoval,
  type RequestHeaderSettings,
  type TokenRemarks,
  UNAUTHENTICATED_GROUP,
  type UserInfo,
} from "@quorate/auth";
import type { Clock, Log } from "@quorate/base";
import { unauthorized } from "@quorate/object";
import type { ConnectionCertificates } from "../connection/connection-certificates.ts";
import type { Exchange } from "../exchange.ts";
import type { AuthenticationMetrics, AuthenticationResult } from "../metrics/authentication-metrics.ts";
import { TOKEN_PROTOCOL } from "../response/web-socket-sink.ts";
import type { Filter } from "./filter.ts";

/** The filter's dependencies. */
export interface AuthenticationFilterOptions {
  readonly authenticator: Authenticator;
  readonly certificates: ConnectionCertificates;
  readonly metrics: AuthenticationMetrics;
  readonly clock: Clock;
  readonly log: Log;
  /** Names of front-proxy identity headers, besides the standard ones. */
  readonly requestHeaders?: RequestHeaderSettings | undefined;
  /** Paths that browsers request before login, several at a time on one connection. */
  readonly openPaths: ReadonlySet<string>;
}

/** Sets the user of an exchange, or rejects it. */
export class AuthenticationFilter implements Filter {
  readonly #options: AuthenticationFilterOptions;
  readonly #removal: RequestHeaderRemoval;

  constructor(options: AuthenticationFilterOptions) {
    this.#options = options;
    this.#removal = new RequestHeaderRemoval(options.requestHeaders);
  }

  apply(exchange: Exchange): void | Promise<void> {
    const { authenticator, certificates, clock } = this.#options;
    const startedAt = clock.now();
    let outcome: UserInfo | undefined | Promise<UserInfo | undefined>;
    try {
      outcome = authenticator.authenticate(new RequestCredentials(exchange, certificates.of(exchange)));
    } catch (error) {
      return this.#fail(exchange, startedAt, error);
    }
    if (!(outcome instanceof Promise)) return this.#settle(exchange, startedAt, outcome);
    return outcome.then(
      (user) => this.#settle(exchange, startedAt, user),
      (error: unknown) => this.#fail(exchange, startedAt, error),
    );
  }

  #settle(exchange: Exchange, startedAt: number, user: UserInfo | undefined): void {
    if (user === undefined) this.#reject(exchange, startedAt, "failure");
    const { metrics, clock } = this.#options;
    metrics.count("success", clock.now() - startedAt, user);
    const { headers, request } = exchange;
    if (headers.authorization !== undefined) delete headers.authorization;
    this.#removal.apply(headers);
    // Deviation: probes and open paths may keep their connection.
    const isKept = isProbe(exchange.path) || this.#options.openPaths.has(exchange.path);
    if (user.groups.includes(UNAUTHENTICATED_GROUP) && !isKept) request.closeConnection();
    exchange.user = user;
  }

  #fail(exchange: Exchange, startedAt: number, error: unknown): never {
    if (!(error instanceof AuthenticationError)) throw error;
    this.#options.log("debug", "unable to authenticate the request", { why: error.message });
    this.#reject(exchange, startedAt, "error");
  }

  #reject(exchange: Exchange, startedAt: number, result: AuthenticationResult): never {
    const { authenticator, metrics, clock } = this.#options;
    metrics.count(result, clock.now() - startedAt);
    const { challenge } = authenticator;
    if (challenge !== undefined) exchange.addHeaders({ "www-authenticate": challenge });
    // Compat: like kube-apiserver, an unauthenticated client can't keep an HTTP/2 connection busy with
    // rejected streams.
    exchange.request.closeConnection();
    throw unauthorized();
  }
}

/** The credentials of a request and its connection. */
class RequestCredentials implements Credentials {
  readonly certificate: PresentedCertificate["certificate"];
  readonly proxyCertificate: PresentedCertificate["proxyCertificate"];
  readonly isCertificateUnknown: boolean;
  readonly isCertificateRevoked: boolean | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly path: string;
  readonly #exchange: Exchange;

  constructor(exchange: Exchange, shown: PresentedCertificate) {
    this.certificate = shown.certificate;
    this.proxyCertificate = shown.proxyCertificate;
    this.isCertificateUnknown = shown.isCertificateUnknown;
    this.isCertificateRevoked = shown.isCertificateRevoked;
    this.headers =
      exchange.request.upgradesTo === "websocket" ? withToken(exchange.headers) : exchange.headers;
    this.path = exchange.path;
    this.#exchange = exchange;
  }

  remark({ warnings = [], annotations }: TokenRemarks): void {
    for (const warning of warnings) this.#exchange.warn(warning);
    this.#exchange.auditAnnotations = annotations;
  }

  valuesOf(name: string): readonly string[] {
    return this.#exchange.request.valuesOf(name);
  }
}

const PROTOCOLS = "sec-websocket-protocol";

/**
 * Adds the bearer token that browsers, which can't set headers, send as a WebSocket subprotocol. Another
 * subprotocol must be offered too, since the response must not echo the token.
 */
function withToken(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  const names = (headers[PROTOCOLS] ?? "").split(",").map((name) => name.trim());
  const tokens = names.filter((name) => name.startsWith(TOKEN_PROTOCOL));
  if (tokens.length === 0 || headers.authorization !== undefined) return headers;
  if (tokens.length > 1) throw new AuthenticationError("multiple tokens among the WebSocket's protocols");
  if (names.length === 1) throw new AuthenticationError("missing additional subprotocol");
  const token = Buffer.from(tokens[0]!.slice(TOKEN_PROTOCOL.length), "base64url").toString("utf8");
  return { ...headers, authorization: `Bearer ${token}` };
}
