/**
 * One request and its one response, for HTTP/2 and HTTP/1.1 alike. Filters fill in what they determine (info,
 * user, audit id). The first response wins and later ones are dropped, so that a timeout can respond in place
 * of a slow handler.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { AuditRecord } from "@quorate/audit";
import type { UserInfo } from "@quorate/auth";
import type { Clock } from "@quorate/base";
import { type RequestStream, type ResponseSink, type SwitchedConnection, wireText } from "@quorate/http2";
import type { Tally } from "@quorate/metrics";
import { Pacer } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import { throttledConnection } from "./connection/throttled-connection.ts";
import type { RequestFaults } from "./faults/fault-source.ts";
import type { FlowTicket } from "./flow/flow-ticket.ts";
import { isLongRunning, type RequestInfo } from "./request/request-info.ts";
import { RequestQuery } from "./request/request-query.ts";
import { Warnings } from "./response/warnings.ts";
import { STAGE, StageTimes } from "./timing/stage-times.ts";

/** The connection speaks another protocol from now on. */
const SWITCHED = 101;

let made = 0;

/** Completes a request whose response outlived its handler; `error` is present if that response failed. */
export type ResponseEnded = (exchange: Exchange, outcome: { readonly error?: unknown }) => void;

/** A response that goes on after its handler has returned. */
export interface OpenResponse {
  /** `ended` is called once, also if the response has ended already. */
  whenEnded(ended: ResponseEnded): void;
}

/** A request with its response: created on arrival, done when the response is sent or the client has gone. */
export class Exchange {
  // The request as it arrived.
  /** Unique in this thread. */
  readonly serial = made++;
  readonly request: RequestStream;
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  #pacer: Pacer | undefined;

  // Set by the request info filter, the deadline filter and the dispatcher.
  /** Percent-decoded. */
  path = "";
  /** As the client sent it; only for forwarding. */
  rawPath = "";
  query: RequestQuery = RequestQuery.empty;
  info!: RequestInfo;
  /** Monotonic milliseconds; Infinity for watches and tunnels. */
  deadlineAt = Number.POSITIVE_INFINITY;
  /** Once the path is known to name a resource that is served. */
  resource: ResourceTable | undefined;

  // Authentication and impersonation.
  user: UserInfo | undefined;
  /**
   * Who impersonates `user`, and by which constrained verb ("" for `impersonate`); absent without
   * impersonation.
   */
  impersonation: { readonly requester: UserInfo; readonly constraint: string } | undefined;

  // Audit.
  auditId = "";
  /** Absent if the audit policy records nothing of this request. */
  audit: AuditRecord | undefined;
  /** From authentication, which runs before there is an audit record. */
  auditAnnotations: Readonly<Record<string, string>> | undefined;
  /** A bug of ours ended the request: its last audit stage is Panic. */
  isPanicked = false;
  /** Set once the last audit event is written and the response waits for it; resolves when that is over. */
  heldResponse: Promise<void> | undefined;

  /** API Priority and Fairness: the request's seats; absent if it is exempt. */
  ticket: FlowTicket | undefined;
  /** The part of an APF seat that a write takes, where it shares one with others. */
  seatPart: number | undefined;
  /** Metrics: the gauge that counts it while it is open, if it is long-running. */
  openGauge: Tally | undefined;
  /** Timing and tracing. */
  readonly timing: StageTimes;
  /** Graceful shutdown: ends a tunnel or log stream; absent for all other requests. */
  endWell: (() => void) | undefined;
  /** The bandwidth of its connection after an upgrade; 0: no limit. */
  tunnelBytesPerSecond = 0;
  /** Fault injection: set by FaultFilter alone. */
  faults: RequestFaults | undefined;

  // The response.
  /** Sends status and headers: the request's own stream, unless a filter replaces it. */
  responder: Pick<RequestStream, "respond">;
  /** Set by a handler that returns before its response ends: the filters finish only then. */
  openResponse: OpenResponse | undefined;
  /** 0 until the response begins. */
  statusCode = 0;
  bytesSent = 0;
  /** 429 or 504 if the server ended the request to protect itself; otherwise 0. */
  terminatedWith = 0;
  #added: OutgoingHttpHeaders | undefined;
  #warnings: Warnings | undefined;

  constructor(request: RequestStream, clock: Clock, waitedMs?: number) {
    this.timing = new StageTimes(clock, waitedMs);
    this.request = request;
    this.responder = request;
    this.method = request.method;
    this.headers = request.headers;
  }

  get pacer(): Pacer {
    this.#pacer ??= new Pacer();
    return this.#pacer;
  }

  get hasResponded(): boolean {
    return this.statusCode !== 0;
  }

  /** The client has gone, or the response is sent. */
  get isClosed(): boolean {
    return this.sink.destroyed;
  }

  /** The sink of the response body; for callers that must know when the client leaves. */
  get sink(): ResponseSink {
    return this.request.sink;
  }

  /** Adds headers to the response, whoever sends it. */
  addHeaders(headers: OutgoingHttpHeaders): void {
    this.#added = this.#added === undefined ? headers : { ...this.#added, ...headers };
  }

  /** Adds a Warning header; duplicates are dropped. */
  warn(text: string): void {
    this.#warnings ??= new Warnings();
    this.#warnings.add(text);
  }

  /** Sends the whole response. Does nothing where one was sent already or the client is gone. */
  respond(status: number, contentType: string, body: Buffer, extra?: OutgoingHttpHeaders): void {
    if (this.hasResponded) return;
    const headers = this.#headers(contentType, extra);
    headers["content-length"] = body.length;
    this.bytesSent = body.length;
    const sent = this.method === "HEAD" || body.length === 0 ? undefined : body;
    this.#began(status);
    const held = this.holdForAudit();
    if (!held) this.#sendWhole(status, headers, sent);
    else
      this.heldResponse = held.then(() => this.#sendWhole(status, headers, sent)).catch(() => this.abort());
  }

  /**
   * Writes the last audit event if the end of the response has to wait for it, and resolves when that may be
   * sent. Undefined: there is nothing to wait for.
   */
  holdForAudit(): Promise<void> | undefined {
    const { audit } = this;
    // A request that has timed out is still running, and its last event is not due yet.
    if (audit?.holdsResponse && this.terminatedWith !== 504 && !isLongRunning(this.info)) {
      const stage = this.isPanicked ? "Panic" : "ResponseComplete";
      this.heldResponse ??= Promise.resolve(audit.reached(stage)).then(() => {});
    }
    return this.heldResponse;
  }

  #sendWhole(status: number, headers: OutgoingHttpHeaders, body: Buffer | undefined): void {
    if (this.responder.respond(status, headers, body === undefined) && body) this.sink.end(body);
  }

  /** A response without a body: 304, 301. */
  respondEmpty(status: number, extra?: OutgoingHttpHeaders): void {
    if (this.hasResponded) return;
    this.#sendHeaders(status, this.#headers("", extra), true);
  }

  /**
   * Sends status and headers and returns the stream for the body, which the caller ends. undefined where a
   * response was sent already or the client is gone.
   */
  begin(status: number, contentType: string, extra?: OutgoingHttpHeaders): ResponseSink | undefined {
    if (this.hasResponded) return undefined;
    if (!this.#sendHeaders(status, this.#headers(contentType, extra), false)) return undefined;
    return this.sink;
  }

  /**
   * Upgrades the connection to another protocol; undefined where a response was begun or the client is gone.
   */
  switchProtocol(): SwitchedConnection | undefined {
    if (this.hasResponded) return undefined;
    const connection = this.request.switchProtocol?.();
    if (connection === undefined) return undefined;
    this.#began(SWITCHED);
    // Compat: consoles of virtual machines, for example, stay open for hours, though they are not listed as
    // long-running.
    this.deadlineAt = Number.POSITIVE_INFINITY;
    if (this.tunnelBytesPerSecond === 0) return connection;
    return { ...connection, socket: throttledConnection(connection.socket, this.tunnelBytesPerSecond) };
  }

  /** Aborts this request's stream or connection, before or during the response. */
  abort(): void {
    if (this.statusCode === 0) this.statusCode = -1;
    this.request.abort();
  }

  #sendHeaders(status: number, headers: OutgoingHttpHeaders, isEmpty: boolean): boolean {
    this.#began(status);
    return this.responder.respond(status, headers, isEmpty);
  }

  #began(status: number): void {
    this.timing.enter(STAGE.answer);
    this.statusCode = status;
    if (this.audit === undefined) return;
    this.audit.responded(status);
    if (isLongRunning(this.info)) void this.audit.reached("ResponseStarted");
  }

  #headers(contentType: string, extra: OutgoingHttpHeaders | undefined): OutgoingHttpHeaders {
    const headers: OutgoingHttpHeaders = {
      "audit-id": wireText(this.auditId),
      "cache-control": "no-cache, private",
    };
    if (contentType !== "") headers["content-type"] = contentType;
    if (this.#added !== undefined) Object.assign(headers, this.#added);
    this.ticket?.addHeadersTo(headers);
    // One header for each warning, which the type of single-valued headers can't express.
    if (this.#warnings !== undefined) {
      (headers as Record<string, unknown>)["warning"] = this.#warnings.headers();
    }
    return extra === undefined ? headers : Object.assign(headers, extra);
  }
}
