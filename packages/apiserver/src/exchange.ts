/**
 * One request and its one answer, for HTTP/2 and HTTP/1.1 alike. Filters fill in what they find out (info,
 * user, audit id); whoever answers first wins, and later answers are dropped, so that a deadline may answer
 * over a slow handler.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import type { AuditRecord } from "@quorate/audit";
import type { UserInfo } from "@quorate/auth";
import type { Clock } from "@quorate/base";
import { type AnswerSink, type RequestStream, type SwitchedConnection, wireText } from "@quorate/http2";
import { type CommitTimes, Pacer } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { RequestFaults } from "./faults/fault-source.ts";
import { loseAnswer } from "./faults/lose-answer.ts";
import { FLOW_HEADER } from "./flow/flow-header.ts";
import type { FlowTicket } from "./flow/flow-ticket.ts";
import type { RequestInfo } from "./request/request-info.ts";
import { RequestQuery } from "./request/request-query.ts";
import { Warnings } from "./response/warnings.ts";
import type { RecordedCall } from "./timing/request-record.ts";
import type { TraceContext } from "./timing/request-tracer.ts";
import { STAGE, StageTimes } from "./timing/stage-times.ts";

/** The connection speaks another protocol from now on. */
const SWITCHED = 101;
/** Bound: calls that are noted; a deletion of many asks as many times. */
const CALLS_MAX = 100;
/** What took less is noted only of requests that are followed. */
const NOTED_MS = 1;

let made = 0;

/** A request with its answer: made when the request comes, done when the answer is out or the client gone. */
export class Exchange extends StageTimes {
  /** Tells it from all others of this process. */
  readonly serial = made++;
  readonly request: RequestStream;
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  /** Percent-decoded. */
  path = "";
  /** As the client sent it; only for forwarding. */
  rawPath = "";
  query: RequestQuery = RequestQuery.empty;
  info!: RequestInfo;
  user: UserInfo | undefined;
  /** Who impersonates `user`, and by which constrained verb ("" for `impersonate`); absent: nobody. */
  impersonation: { readonly requester: UserInfo; readonly constraint: string } | undefined;
  /** Once the path is known to name a resource that is served. */
  resource: ResourceTable | undefined;
  /** Counted by the metrics as begun. */
  isCounted = false;
  auditId = "";
  /** Monotonic milliseconds; Infinity for watches and tunnels. */
  deadlineAt = Number.POSITIVE_INFINITY;
  /** What is recorded of the request; undefined where nothing is. */
  audit: AuditRecord | undefined;
  /** How the client may show who it is, where it was refused. */
  challenge: string | undefined;
  /** What its record is to say of the credentials, known before there is one. */
  remarks: Readonly<Record<string, string>> | undefined;
  /** Its place in flow control; undefined where that has none for it. */
  ticket: FlowTicket | undefined;
  /** Why it had to wait; "" where it had not. */
  explanation = "";
  /** Why its user may do this: the authorizer's reason. */
  allowedBy = "";
  /** Where the time of its slowest write went inside the store; absent where nobody knows. */
  commit: CommitTimes | undefined;
  /** Whom it has waited for, by name; absent: for nobody. */
  calls: RecordedCall[] | undefined;
  /** What its answer tells browsers, of origins and of TLS; absent: nothing. */
  browserHeaders: OutgoingHttpHeaders | undefined;
  /** Absent where it is not traced. */
  trace: TraceContext | undefined;
  /** Somebody wants to know where its time goes, however little it is. */
  isFollowed = false;
  /** Its record says when the answer began, too. */
  isLongRunning = false;
  /** How a tunnel ends that has no end of its own when the server stops; absent for all other requests. */
  endWell: (() => void) | undefined;
  /** What a test has ordered for it: see FaultFilter. */
  faults: RequestFaults | undefined;
  /** A defect of ours ended it. */
  isPanicked = false;
  /** 0 until answered. */
  statusCode = 0;
  bytesSent = 0;
  readonly pacer = new Pacer();
  #warnings: Warnings | undefined;

  constructor(request: RequestStream, clock: Clock) {
    super(clock);
    this.request = request;
    this.method = request.method;
    this.headers = request.headers;
  }

  get isAnswered(): boolean {
    return this.statusCode !== 0;
  }

  /** The client has gone away, or the answer is out. */
  get isClosed(): boolean {
    return this.sink.destroyed;
  }

  /** Where the answer's bytes go; for who must know when the client leaves. */
  get sink(): AnswerSink {
    return this.request.sink;
  }

  /** Notes one of its writes. */
  committed(took: CommitTimes | undefined): void {
    const { commit } = this;
    if (took === undefined) return;
    if (!commit || took.raftMs + took.applyMs > commit.raftMs + commit.applyMs) this.commit = took;
  }

  /** Notes that it has waited for somebody until now, for `ms`. */
  waitedFor(kind: RecordedCall["kind"], name: string, ms: number): void {
    if (ms < NOTED_MS && !this.isFollowed && this.trace === undefined) return;
    this.calls ??= [];
    if (this.calls.length < CALLS_MAX) this.calls.push({ kind, name, startMs: this.elapsedMs - ms, ms });
  }

  /** Adds a Warning header; equal texts are said once. */
  warn(text: string): void {
    this.#warnings ??= new Warnings();
    this.#warnings.add(text);
  }

  /** Sends the whole answer. Does nothing where one was sent already or the client is gone. */
  answer(status: number, contentType: string, body: Buffer, extra?: OutgoingHttpHeaders): void {
    if (this.isAnswered) return;
    const headers = this.#headers(contentType, extra);
    headers["content-length"] = body.length;
    this.bytesSent = body.length;
    const isEmpty = this.method === "HEAD" || body.length === 0;
    if (!this.#respond(status, headers, isEmpty) || isEmpty) return;
    this.sink.end(body);
  }

  /** An answer without a body: 304, 301. */
  answerEmpty(status: number, extra?: OutgoingHttpHeaders): void {
    if (this.isAnswered) return;
    this.#respond(status, this.#headers("", extra), true);
  }

  /**
   * Sends status and headers and gives the stream for the body, which the caller ends. undefined where an
   * answer was sent already or the client is gone.
   */
  begin(status: number, contentType: string, extra?: OutgoingHttpHeaders): AnswerSink | undefined {
    if (this.isAnswered) return undefined;
    if (!this.#respond(status, this.#headers(contentType, extra), false)) return undefined;
    return this.sink;
  }

  /**
   * Gives the connection away to another protocol; undefined where an answer was begun or the client is gone.
   */
  switchProtocol(): SwitchedConnection | undefined {
    if (this.isAnswered) return undefined;
    const connection = this.request.switchProtocol?.();
    if (connection === undefined) return undefined;
    this.#began(SWITCHED);
    // Compat: consoles of virtual machines, for example, stay open for hours, though no list names them.
    this.deadlineAt = Number.POSITIVE_INFINITY;
    return connection;
  }

  /** Ends the connection's part that belongs to this request, without an answer or in the middle of one. */
  abort(): void {
    if (this.statusCode === 0) this.statusCode = -1;
    this.request.abort();
  }

  #respond(status: number, headers: OutgoingHttpHeaders, isEmpty: boolean): boolean {
    this.#began(status);
    if (this.faults?.lostAnswer) {
      loseAnswer(this.request, this.faults.lostAnswer.instead);
      return false;
    }
    return this.request.respond(status, headers, isEmpty);
  }

  #began(status: number): void {
    this.enter(STAGE.answer);
    this.statusCode = status;
    if (this.audit === undefined) return;
    this.audit.answered(status);
    if (this.isLongRunning) void this.audit.reached("ResponseStarted");
  }

  #headers(contentType: string, extra: OutgoingHttpHeaders | undefined): OutgoingHttpHeaders {
    const headers: OutgoingHttpHeaders = {
      "audit-id": wireText(this.auditId),
      "cache-control": "no-cache, private",
    };
    if (contentType !== "") headers["content-type"] = contentType;
    if (this.challenge !== undefined) headers["www-authenticate"] = this.challenge;
    if (this.browserHeaders !== undefined) Object.assign(headers, this.browserHeaders);
    const { ticket } = this;
    if (ticket !== undefined) {
      headers["x-kubernetes-pf-flowschema-uid"] = ticket.flow.schema.uid;
      headers["x-kubernetes-pf-prioritylevel-uid"] = ticket.flow.level.configuration.uid;
      if (this.explanation !== "") headers[FLOW_HEADER] = this.explanation;
    }
    // A header of its own for each, which the type of a single-valued header does not know.
    if (this.#warnings !== undefined) {
      (headers as Record<string, unknown>)["warning"] = this.#warnings.headers();
    }
    return extra === undefined ? headers : Object.assign(headers, extra);
  }
}
