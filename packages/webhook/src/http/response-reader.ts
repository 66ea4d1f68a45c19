/**
 * Parses one HTTP/1.1 response incrementally: with Content-Length, chunked, or delimited by the end of the
 * connection (RFC 9112). Most responses arrive in one piece and are read without a copy.
 */
import { objectJson } from "@quorate/object";

/** A complete response. */
export interface HttpResponse {
  readonly status: number;
  /** Lower-case names; of a repeated header, the last value. */
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Buffer;
  /** Whether the connection can be reused (keep-alive). */
  readonly isKeepAlive: boolean;
}

/** Bound: bytes of status line and headers. */
const HEAD_BYTES_MAX = 64 << 10;
/** Bound: characters of a malformed response that an error message shows. */
const SHOWN_MAX = 60;
/** Bound: bytes of the line that holds a chunk's size. */
const CHUNK_LINE_BYTES_MAX = 4096;
const LINE_END = "\r\n";
const [CR, LF] = [0x0d, 0x0a];
const CHUNK_SIZE = /^[0-9a-f]{1,16}$/i;

interface Head {
  readonly status: number;
  readonly headers: ReadonlyMap<string, string>;
  readonly isOld: boolean;
}

/** One per response. `push` and `end` throw an Error for a malformed response. */
export class ResponseReader {
  readonly #bodyBytesMax: number;
  #held: Buffer | undefined;
  /** Pieces behind `#held`, and the bytes that must still come before it is worth joining them. */
  #pieces: Buffer[] = [];
  #missingBytes = 0;
  #head: Head | undefined;
  /** The chunks read so far. */
  #chunks: Buffer[] = [];
  #chunkBytes = 0;

  constructor(bodyBytesMax: number) {
    this.#bodyBytesMax = bodyBytesMax;
  }

  /** Whether any byte has arrived. */
  get hasBegun(): boolean {
    return this.#head !== undefined || this.#held !== undefined;
  }

  /** Returns the response once it is complete. */
  push(piece: Buffer): HttpResponse | undefined {
    this.#pieces.push(piece);
    this.#missingBytes -= piece.length;
    if (this.#missingBytes > 0) return undefined;
    this.#join();
    while (this.#head === undefined) {
      if (!this.#readHead()) return undefined;
    }
    const { status, headers } = this.#head;
    if (status === 204 || status === 304) return this.#whole(0);
    const coding = headers.get("transfer-encoding");
    if (coding?.toLowerCase() === "chunked") return this.#readChunks();
    if (coding !== undefined) throw new Error(`unsupported transfer encoding: ${objectJson(coding)}`);
    const length = headers.get("content-length");
    if (length === undefined) {
      this.#checkLength(this.#held!.length);
      this.#missingBytes = this.#bodyBytesMax + 1 - this.#held!.length;
      return undefined;
    }
    if (!/^\d{1,15}$/.test(length)) throw new Error(`bad Content-Length ${objectJson(length)}`);
    this.#checkLength(Number(length));
    this.#missingBytes = Number(length) - this.#held!.length;
    return this.#missingBytes > 0 ? undefined : this.#whole(Number(length));
  }

  /** The connection has ended: returns the response, if that delimits it. */
  end(): HttpResponse {
    const { headers } = this.#head ?? {};
    if (!headers || headers.has("content-length") || headers.has("transfer-encoding")) {
      throw new Error(this.hasBegun ? "unexpected EOF" : "EOF");
    }
    this.#join();
    return { ...this.#head!, body: this.#held!, isKeepAlive: false };
  }

  #join(): void {
    const pieces = this.#pieces.splice(0);
    if (this.#held?.length) pieces.unshift(this.#held);
    this.#held = pieces.length === 1 ? pieces[0] : Buffer.concat(pieces);
  }

  /** False if more bytes are needed. */
  #readHead(): boolean {
    const held = this.#held!;
    const end = endOfLines(held, 0);
    if (end < 0) {
      if (held.length > HEAD_BYTES_MAX) throw new Error("the headers of the response are too long");
      if (!isBegun(held)) throw malformed(held);
      return false;
    }
    const lines = held
      .toString("latin1", 0, end)
      .trimEnd()
      .replace(/\r?\n[ \t]+/g, " ")
      .split(/\r?\n/);
    const [, minor, code] = /^HTTP\/1\.([01]) (\d{3})(?: |$)/.exec(lines[0]!) ?? [];
    if (code === undefined) throw malformed(held);
    this.#held = held.subarray(end);
    // 1xx responses precede the final one.
    if (code.startsWith("1")) return this.#held.length > 0;
    const headers = new Map<string, string>();
    for (const line of lines.slice(1)) {
      const colon = line.indexOf(":");
      if (colon <= 0) throw new Error(`malformed header ${objectJson(line.slice(0, SHOWN_MAX))}`);
      const [name, value] = [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
      // Safety: with two lengths or codings it is unknown where the next response begins (RFC 9112, 6.3).
      if (name === "content-length" && (headers.get(name) ?? value) !== value) {
        throw new Error("http: message cannot contain multiple Content-Length headers");
      }
      if (name === "transfer-encoding" && headers.has(name)) throw new Error("too many transfer encodings");
      headers.set(name, value);
    }
    this.#head = { status: Number(code), headers, isOld: minor === "0" };
    return true;
  }

  #readChunks(): HttpResponse | undefined {
    for (;;) {
      const held = this.#held!;
      const lineEnd = held.indexOf(LINE_END);
      if (lineEnd < 0 && held.length <= CHUNK_LINE_BYTES_MAX) return undefined;
      if (lineEnd < 0) throw new Error("malformed chunked encoding");
      const size = held.toString("latin1", 0, lineEnd).split(";")[0]!.trim();
      if (!CHUNK_SIZE.test(size)) throw new Error("malformed chunked encoding");
      const length = Number.parseInt(size, 16);
      const begin = lineEnd + LINE_END.length;
      if (length === 0) return this.#endChunks(begin);
      this.#checkLength(this.#chunkBytes + length);
      const end = begin + length + LINE_END.length;
      this.#missingBytes = end - held.length;
      if (this.#missingBytes > 0) return undefined;
      if (held.toString("latin1", begin + length, end) !== LINE_END)
        throw new Error("malformed chunked encoding");
      this.#chunks.push(held.subarray(begin, begin + length));
      this.#chunkBytes += length;
      this.#held = held.subarray(end);
    }
  }

  /** Trailers are skipped. */
  #endChunks(begin: number): HttpResponse | undefined {
    const held = this.#held!;
    const end = endOfLines(held, begin);
    if (end < 0 && held.length > HEAD_BYTES_MAX) throw new Error("the trailers of the response are too long");
    if (end < 0) return undefined;
    this.#held = Buffer.concat([...this.#chunks, held.subarray(end)]);
    return this.#whole(this.#chunkBytes);
  }

  #whole(length: number): HttpResponse {
    const held = this.#held!;
    const { headers, isOld } = this.#head!;
    const connection = (headers.get("connection") ?? "").toLowerCase();
    // A connection with excess bytes can't be reused.
    const isKeepAlive =
      held.length === length && (isOld ? connection === "keep-alive" : connection !== "close");
    return { ...this.#head!, body: held.subarray(0, length), isKeepAlive };
  }

  #checkLength(length: number): void {
    if (length <= this.#bodyBytesMax) return;
    throw new Error(`the response is larger than ${this.#bodyBytesMax} bytes`);
  }
}

/** Behind the first empty line from `start` on, or -1. Lines may end in a bare LF (RFC 9112, 2.2). */
function endOfLines(bytes: Buffer, start: number): number {
  for (let at = start, end = bytes.indexOf(LF, at); end >= 0; at = end + 1, end = bytes.indexOf(LF, at)) {
    if (end === at || (end === at + 1 && bytes[at] === CR)) return end + 1;
  }
  return -1;
}

function isBegun(held: Buffer): boolean {
  const begin = "HTTP/1.";
  const length = Math.min(begin.length, held.length);
  return held.toString("latin1", 0, length) === begin.slice(0, length);
}

function malformed(held: Buffer): Error {
  const line = held.toString("latin1", 0, SHOWN_MAX).split(LINE_END)[0]!;
  return new Error(`malformed HTTP response ${objectJson(line)}`);
}
