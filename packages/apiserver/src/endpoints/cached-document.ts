/**
 * A document that seldom changes: its bytes, its strong ETag (SHA-512 of the bytes, as in kube-apiserver) and
 * how it is served: 304 if the client has it, gzipped if that pays.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Steps } from "@quorate/object";
import { takesGzip } from "../response/send-chunks.ts";
import type { RouteContext } from "./fixed-routes.ts";

/** Documents are compressed once, so a smaller one pays too. */
const GZIP_THRESHOLD_BYTES = 16 * 1024;
/** Half the work of zlib's default level, for 8% more bytes. */
const GZIP_OPTIONS = { level: 4, chunkSize: 64 << 10 };
/** Bound: of one step. */
const HASHED_BYTES_MAX = 1 << 20;

const compress = promisify(gzip);

/** Immutable; compressed on first use. */
export class CachedDocument {
  readonly body: Buffer;
  readonly contentType: string;
  /** Upper-case hex, without quotes. */
  readonly hash: string;
  #compressed: Promise<Buffer> | undefined;

  constructor(body: Buffer, contentType: string, hash = createHash("sha512").update(body)) {
    this.body = body;
    this.contentType = contentType;
    this.hash = hash.digest("hex").toUpperCase();
  }

  /** For a document of many megabytes. */
  static *inSteps(body: Buffer, contentType: string): Steps<CachedDocument> {
    const hash = createHash("sha512");
    for (let at = 0; at < body.length; at += HASHED_BYTES_MAX) {
      hash.update(body.subarray(at, at + HASHED_BYTES_MAX));
      yield;
    }
    return new CachedDocument(body, contentType, hash);
  }

  /** Sends it as a route's response. */
  async send(ctx: RouteContext): Promise<void> {
    ctx.etag = this.hash;
    ctx.vary("Accept, Accept-Encoding");
    if (holdsTag(ctx.get("if-none-match"), ctx.response.etag)) {
      ctx.status = 304;
      return;
    }
    ctx.set("content-type", this.contentType);
    if (!takesGzip(ctx.state.exchange, this.body.length, GZIP_THRESHOLD_BYTES)) {
      ctx.body = this.body;
      return;
    }
    this.#compressed ??= compress(this.body, GZIP_OPTIONS);
    ctx.set("content-encoding", "gzip");
    ctx.body = await this.#compressed;
  }
}

/** Unlike `ctx.fresh`, also true if the request has `Cache-Control: no-cache`. */
function holdsTag(header: string, etag: string): boolean {
  return header.split(",").some((item) => {
    const tag = item.trim().replace(/^W\//, "");
    return tag === "*" || tag === etag;
  });
}
