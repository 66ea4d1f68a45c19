/**
 * Audit logging: starts a request's audit event after authentication, and completes it with the response.
 * Requests that fail authentication get an event of their own.
 */
import type { TLSSocket } from "node:tls";
import type { Audit } from "@quorate/audit";
import type { Clock } from "@quorate/base";
import { timeout, unauthorized } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import { sourceIPs } from "../request/source-ips.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

const CANCELED = "request did not complete within requested timeout - context canceled";

function begin(audit: Audit, clock: Clock, exchange: Exchange): void {
  const { headers, request, user, info: attributes, auditId, auditAnnotations, timing } = exchange;
  exchange.audit = audit.begin({
    auditId,
    requestURI: request.url,
    attributes,
    user,
    sourceIPs: sourceIPs(headers, request.socket.remoteAddress),
    userAgent: headers["user-agent"] ?? "",
    receivedAtMs: clock.wallMs() - timing.elapsedMs,
  });
  for (const key in auditAnnotations) exchange.audit?.annotate(key, auditAnnotations[key]!);
}

/** Runs directly after authentication. */
export class AuditFilter implements Filter {
  readonly stage = STAGE.audit;
  readonly #audit: Audit;
  readonly #clock: Clock;

  constructor(audit: Audit, clock: Clock) {
    this.#audit = audit;
    this.#clock = clock;
  }

  /** Waits only for a backend in a blocking mode. */
  apply(exchange: Exchange): void | Promise<void> {
    begin(this.#audit, this.#clock, exchange);
    const { audit } = exchange;
    if (audit === undefined) return;
    const kept = audit.reached("RequestReceived");
    if (kept instanceof Promise) return kept.then((isKept) => this.#audit.requireAuditStored(isKept));
    this.#audit.requireAuditStored(kept);
  }

  finish({ audit, statusCode, isPanicked, heldResponse }: Exchange): void {
    if (audit === undefined || heldResponse) return;
    // Aborted before any response, as when the client leaves a queue: that must not read as a success.
    if (statusCode < 0) audit.respondedStatus(timeout(CANCELED).status);
    else if (statusCode === 0) audit.responded(200);
    void audit.reached(isPanicked ? "Panic" : "ResponseComplete");
  }
}

/** Runs before authentication. */
export class FailedAuthenticationAuditFilter implements Filter {
  readonly #audit: Audit;
  readonly #clock: Clock;

  constructor(audit: Audit, clock: Clock) {
    this.#audit = audit;
    this.#clock = clock;
  }

  apply(): void {}

  finish(exchange: Exchange): void {
    if (exchange.user !== undefined || exchange.statusCode !== 401) return;
    begin(this.#audit, this.#clock, exchange);
    const { audit } = exchange;
    if (audit === undefined) return;
    audit.respondedStatus(unauthorized(attemptOf(exchange)).status);
    void audit.reached("ResponseStarted");
  }
}

/** The authentication methods that the client tried, as kube-apiserver names them. */
function attemptOf({ headers, query, request }: Exchange): string {
  const [scheme = "", token] = (headers.authorization ?? "").trim().split(" ");
  const socket = request.socket as Partial<TLSSocket>;
  const tried = [
    ...(scheme.toLowerCase() === "basic" ? ["basic"] : []),
    ...(scheme.toLowerCase() === "bearer" && token ? ["bearer"] : []),
    ...(query.text1("access_token") ? ["access_token"] : []),
    ...(socket.getPeerCertificate?.()?.subject ? ["x509"] : []),
  ];
  if (tried.length === 0) return "Authentication failed, no credentials provided";
  return `Authentication failed, attempted: ${tried.join(", ")}`;
}
