/**
 * CBOR serving: converts a request to JSON for the rest of the server, and its response back to CBOR. Loaded
 * only with the feature gate CBORServingAndStorage, which is off by default as in kube-apiserver. A whole
 * response is held in memory while it is converted.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import { lookupTable } from "@quorate/base";
import { decodeCbor, encodeCbor, SELF_DESCRIBED } from "@quorate/codec/cbor";
import type { BodyListener, RequestStream, ResponseSink } from "@quorate/http2";
import { type JsonValue, objectJson, parseJson } from "@quorate/object";
import { parseAccept } from "../request/accept.ts";
import { parseRequestInfo, type RequestInfo } from "../request/request-info.ts";
import { parseRequestTarget } from "../request/request-target.ts";

const CBOR = "application/cbor";
const SEQUENCE = "application/cbor-seq";
const BODY_TYPES: Readonly<Record<string, string>> = lookupTable({
  [CBOR]: "application/json",
  "application/apply-patch+cbor": "application/apply-patch+yaml",
});
const NEWLINE = 0x0a;

/** Wraps a request that sends or accepts CBOR. `bodyBytesMax` applies to the body before conversion. */
export function translated(request: RequestStream, bodyBytesMax: number): RequestStream {
  const { headers } = request;
  const given = mediaName(headers["content-type"]);
  const sends = BODY_TYPES[given];
  const takes = prefersCbor(request);
  return sends === undefined && !takes ? request : new CborRequest(request, sends, takes, bodyBytesMax);
}

function mediaName(contentType = ""): string {
  return contentType.split(";", 1)[0]!.trim().toLowerCase();
}

/** For a resource the first clause of `Accept` decides; other paths return JSON if it is accepted. */
function prefersCbor(request: RequestStream): boolean {
  const { accept } = request.headers;
  if (accept === undefined || !accept.includes("cbor")) return false;
  const clauses = parseAccept(accept);
  // Compat: client-go reads `/version` and discovery as JSON, whatever it says that it prefers.
  const deciding = infoOf(request)?.isResource ? clauses.slice(0, 1) : clauses;
  const isCbor = ({ type, subtype }: (typeof clauses)[number]) =>
    [CBOR, SEQUENCE].includes(`${type}/${subtype}`);
  return deciding.length > 0 && deciding.every(isCbor);
}

class CborRequest implements RequestStream {
  readonly headers: IncomingHttpHeaders;
  readonly sink: ResponseSink;
  readonly #request: RequestStream;
  readonly #sends: boolean;
  readonly #bodyBytesMax: number;
  readonly #response: CborResponse | undefined;

  constructor(request: RequestStream, sends: string | undefined, takes: boolean, bodyBytesMax: number) {
    this.#request = request;
    this.#sends = sends !== undefined;
    this.#bodyBytesMax = bodyBytesMax;
    this.#response = takes ? new CborResponse(request) : undefined;
    this.sink = this.#response ?? request.sink;
    const headers = { ...request.headers };
    if (sends !== undefined) {
      headers["content-type"] = sends;
      delete headers["content-length"];
    }
    if (headers.accept !== undefined) {
      headers.accept = headers.accept.replaceAll(/application\/cbor(-seq)?/gi, "application/json");
    }
    if (takes) delete headers["accept-encoding"];
    this.headers = headers;
  }

  get method(): string {
    return this.#request.method;
  }

  get url(): string {
    return this.#request.url;
  }

  get socket(): RequestStream["socket"] {
    return this.#request.socket;
  }

  get isBodyPending(): boolean {
    return this.#request.isBodyPending;
  }

  get hasBody(): boolean {
    return this.#request.hasBody;
  }

  valuesOf(name: string): readonly string[] {
    return this.#request.valuesOf(name);
  }

  readBody(listener: BodyListener): void {
    this.#request.readBody(this.#sends ? new CborBody(listener, this.#bodyBytesMax) : listener);
  }

  pauseBody(): void {
    this.#request.pauseBody();
  }

  resumeBody(): void {
    this.#request.resumeBody();
  }

  refuseBody(): void {
    this.#request.refuseBody();
  }

  respond(status: number, headers: OutgoingHttpHeaders, isWhole: boolean): boolean {
    if (this.#response === undefined || isWhole || headers["content-type"] !== "application/json") {
      this.#response?.passOn();
      return this.#request.respond(status, headers, isWhole);
    }
    return this.#response.begin(status, headers);
  }

  abort(): void {
    this.#request.abort();
  }

  closeConnection(): void {
    this.#request.closeConnection();
  }
}

/** Passes a complete body on as JSON. Invalid CBOR is passed on unchanged, and rejected as invalid JSON. */
class CborBody implements BodyListener {
  readonly #listener: BodyListener;
  readonly #bytesMax: number;
  readonly #chunks: Buffer[] = [];
  #length = 0;

  constructor(listener: BodyListener, bytesMax: number) {
    this.#listener = listener;
    this.#bytesMax = bytesMax;
  }

  data(chunk: Buffer): void {
    this.#length += chunk.length;
    this.#chunks.push(chunk);
    // The body's reader enforces the same limit, and rejects the request.
    if (this.#length > this.#bytesMax) for (const held of this.#chunks.splice(0)) this.#listener.data(held);
  }

  end(): void {
    const body = Buffer.concat(this.#chunks);
    if (body.length > 0) this.#listener.data(jsonOf(body));
    this.#listener.end();
  }

  broken(): void {
    this.#listener.broken();
  }
}

function jsonOf(body: Buffer): Buffer {
  try {
    return Buffer.from(objectJson(decodeCbor(body)));
  } catch {
    return body;
  }
}

/** Status and headers that wait for the length of the body. */
interface Begun {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
}

/** Converts a response: a watch event by event, anything else when it is complete. */
class CborResponse implements ResponseSink {
  readonly #request: RequestStream;
  readonly #chunks: Buffer[] = [];
  #begun: Begun | undefined;
  #isWatch = false;
  #passesOn = false;

  constructor(request: RequestStream) {
    this.#request = request;
  }

  get destroyed(): boolean {
    return this.#request.sink.destroyed;
  }

  get writableEnded(): boolean {
    return this.#request.sink.writableEnded;
  }

  get writableNeedDrain(): boolean {
    return this.#request.sink.writableNeedDrain;
  }

  /** The response is not JSON: passes it through unchanged. */
  passOn(): void {
    this.#passesOn = true;
  }

  begin(status: number, headers: OutgoingHttpHeaders): boolean {
    if (this.destroyed || this.#begun !== undefined) return false;
    this.#begun = { status, headers };
    this.#isWatch =
      status === 200 && headers["content-length"] === undefined && infoOf(this.#request)?.verb === "watch";
    return !this.#isWatch || this.#request.respond(status, { ...headers, "content-type": SEQUENCE }, false);
  }

  write(bytes: Buffer, written?: (error?: Error | null) => void): boolean {
    const { sink } = this.#request;
    if (this.#passesOn) return sink.write(bytes, written);
    if (this.#isWatch) return sink.write(this.#events(bytes), written);
    // A copy: the bytes are only lent until `written` is called.
    this.#chunks.push(Buffer.from(bytes));
    written?.();
    return true;
  }

  end(bytes?: Buffer): void {
    const { sink } = this.#request;
    if (this.#passesOn || this.#begun === undefined) sink.end(bytes);
    else if (this.#isWatch) sink.end(bytes && this.#events(bytes));
    else {
      if (bytes !== undefined) this.#chunks.push(bytes);
      this.#sendWhole(this.#begun);
    }
  }

  #sendWhole({ status, headers }: Begun): void {
    const value = parseJson(Buffer.concat(this.#chunks).toString("utf8")) as JsonValue;
    const body = Buffer.concat([SELF_DESCRIBED, encodeCbor(value)]);
    const cborHeaders = { ...headers, "content-type": CBOR, "content-length": body.length };
    if (this.#request.respond(status, cborHeaders, false)) this.#request.sink.end(body);
  }

  on(event: "drain" | "close", listener: () => void): unknown {
    return this.#request.sink.on(event, listener);
  }

  off(event: "drain" | "close", listener: () => void): unknown {
    return this.#request.sink.off(event, listener);
  }

  /** Watch writers always write whole lines. */
  #events(lines: Buffer): Buffer {
    const events: Buffer[] = [];
    for (let start = 0; start < lines.length; ) {
      const end = lines.indexOf(NEWLINE, start);
      const stop = end < 0 ? lines.length : end;
      events.push(SELF_DESCRIBED, encodeCbor(parseJson(lines.toString("utf8", start, stop)) as JsonValue));
      start = stop + 1;
    }
    return Buffer.concat(events);
  }
}

/** The RequestInfo that the filter chain will parse; undefined if it rejects the URL. */
function infoOf({ method, url }: RequestStream): RequestInfo | undefined {
  try {
    const { path, query } = parseRequestTarget(url);
    return parseRequestInfo(method, path, query);
  } catch {
    return undefined;
  }
}
