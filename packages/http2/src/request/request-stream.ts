/**
 * One request and its response, over HTTP/1.1 or HTTP/2. The filter chain, the verb handlers and koa see
 * nothing else of a connection.
 */
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";

/** Where the bytes of a response go. Node's response is one. */
export interface ResponseSink {
  /** No more writes are accepted: the response is complete, or the client disconnected. */
  readonly destroyed: boolean;
  readonly writableEnded: boolean;
  /** Each write is a message of its own: several must not be made one. */
  readonly keepsWrites?: boolean;
  /** Writes are copied together for the connection: joining large ones first gains nothing. */
  readonly joinsWrites?: boolean;
  /** The writer is to wait for `drain`. */
  readonly writableNeedDrain: boolean;
  /** The bytes are the sink's until `written` is called. False: wait for `drain`. */
  write(bytes: Buffer, written?: (error?: Error | null) => void): boolean;
  end(bytes?: Buffer): void;
  on(event: "drain" | "close", listener: () => void): unknown;
  off(event: "drain" | "close", listener: () => void): unknown;
}

/** Receives a request's body. */
export interface BodyListener {
  data(chunk: Buffer): void;
  end(): void;
  /** The client aborted. */
  broken(): void;
}

/** A hijacked connection: its new owner must close it. */
export interface SwitchedConnection {
  /** The upgrade request, for libraries that read the handshake themselves. */
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  /** Bytes that the client has sent already. */
  readonly head: Buffer;
}

/** A request as its connection knows it. */
export interface RequestStream {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /**
   * The values of a header as they were sent, where `headers` joins those that came more than once: a value
   * may have commas of its own. `name` is lower case.
   */
  valuesOf(name: string): readonly string[];
  readonly socket: Socket;
  readonly sink: ResponseSink;
  /** More of the body is to come. */
  readonly isBodyPending: boolean;
  /** Whether there is a body, received or not. Call it before the body is read. */
  readonly hasBody: boolean;
  /** Streams the body to the listener; at most once. Sends 100 Continue if the client expects it. */
  readBody(listener: BodyListener): void;
  /** The reader of the body can't keep up: no more than a window still comes until `resumeBody`. */
  pauseBody(): void;
  resumeBody(): void;
  /** Discards the rest of the body; its reader is notified of an abort. */
  refuseBody(): void;
  /** False if a response was begun already or the client is gone. `isWhole`: there is no body. */
  respond(status: number, headers: OutgoingHttpHeaders, isWhole: boolean): boolean;
  /** The protocol that the client wants to upgrade to, in lower case; absent: none that is supported. */
  readonly upgradesTo?: string;
  /** Hijacks the connection, before any response; undefined if it is too late. */
  switchProtocol?(): SwitchedConnection | undefined;
  /** Ends the part of the connection that belongs to this request. */
  abort(): void;
  /** Closes the connection after this request, and says so: by GOAWAY, or with the response. */
  closeConnection(): void;
}
