/**
 * Sends a body in pieces: as fast as the client reads, never more than one piece ahead, compressed if the
 * client accepts gzip, and yielding in between so that no list holds up the event loop.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { constants, createGzip, type Gzip } from "node:zlib";
import { guardStream, untilDrained } from "@quorate/base";
import { giveBlocks, type ResponseSink } from "@quorate/http2";
import type { Exchange } from "../exchange.ts";
import { bulkLane, PIECE_BYTES_MAX } from "./bulk-lane.ts";
import { canJoinGzip } from "./gzip-frame.ts";
import { untilReady } from "./slow-client.ts";

/** A body of this size, such as a node's pods, is joined and sent in one turn, and so in one write. */
const SHORT_BYTES_MAX = 2 * PIECE_BYTES_MAX;

/** A piece of a body, or the promise of one that is made in another thread. */
export type Chunk = Buffer | Promise<Buffer>;

/** What a body is made of and how it may be sent. */
export interface ChunkedBody {
  readonly contentType: string;
  readonly chunks: Iterable<Chunk>;
  /** Bytes of all chunks, where known. */
  readonly length?: number;
  readonly gzip: boolean;
  /** zlib's strategy for `chunks`, if not the default. */
  readonly gzipStrategy?: number;
  /** The same body as a gzip stream, if there is a cheaper way to it than to compress `chunks`. */
  readonly gzipChunks?: () => Iterable<Chunk>;
}

/** Resolves when the last piece has been handed to the connection, or the client has gone. */
export async function sendChunks(exchange: Exchange, status: number, body: ChunkedBody): Promise<void> {
  const headers: OutgoingHttpHeaders = {};
  if (body.gzip) {
    headers["content-encoding"] = "gzip";
    headers["vary"] = "Accept-Encoding";
  } else if (body.length !== undefined) headers["content-length"] = body.length;
  const sink = exchange.begin(status, body.contentType, headers);
  if (sink === undefined) return;
  if (exchange.method === "HEAD") {
    sink.end();
    return;
  }
  if (body.gzip && body.gzipChunks && canJoinGzip)
    return pump(exchange, { chunks: body.gzipChunks() }, sink, sink);
  const target = body.gzip ? gzipInto(sink, body.gzipStrategy) : sink;
  await pump(exchange, body, target, sink);
}

/** Whether the client accepts gzip for a body of this size. */
export function takesGzip(exchange: Exchange, bytes: number, thresholdBytes: number): boolean {
  if (bytes < thresholdBytes) return false;
  const accepted = exchange.headers["accept-encoding"];
  return accepted !== undefined && /(^|,)\s*gzip\s*(,|$|;(?!\s*q=0(\.0*)?\s*(,|$)))/i.test(String(accepted));
}

async function pump(
  exchange: Exchange,
  { chunks, length = Number.POSITIVE_INFINITY }: Pick<ChunkedBody, "chunks" | "length">,
  target: ResponseSink | Gzip,
  sink: ResponseSink,
): Promise<void> {
  const isShort = length <= SHORT_BYTES_MAX;
  if (isShort) await bulkLane.next(length);
  try {
    for (const next of chunks) {
      const chunk = next instanceof Promise ? await next : next;
      if (!isShort) await bulkLane.next(chunk.length, exchange.serial);
      // A client that knows the length does not wait for the end of the stream.
      const held = exchange.bytesSent + chunk.length >= length && !sink.destroyed && exchange.holdForAudit();
      if (held) await untilReady(exchange.ticket, held);
      if (sink.destroyed) return;
      exchange.bytesSent += chunk.length;
      if (!target.write(chunk, (error) => error ?? giveBlocks([chunk]))) {
        await untilReady(exchange.ticket, untilDrained(target, sink));
      }
    }
  } finally {
    bulkLane.ended(exchange.serial);
  }
  const held = !sink.destroyed && exchange.holdForAudit();
  if (held) await untilReady(exchange.ticket, held);
  if (!sink.destroyed) target.end();
}

/** Compresses as kube-apiserver does: fast rather than small. */
function gzipInto(sink: ResponseSink, strategy = constants.Z_DEFAULT_STRATEGY): Gzip {
  const gzip = createGzip({ level: constants.Z_BEST_SPEED, strategy });
  guardStream(gzip).on("data", (bytes: Buffer) => {
    if (!sink.write(bytes)) gzip.pause();
  });
  gzip.on("end", () => sink.end());
  sink.on("drain", () => gzip.resume());
  sink.on("close", () => gzip.destroy());
  return gzip;
}
