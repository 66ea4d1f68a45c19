/**
 * Works around a fault of `node:http` over TLS. A request that arrives while a large response is still being
 * written makes Node pause the socket and its parser. TLS still delivers the records that it has read, the
 * paused parser fails on them (HPE_PAUSED), and a valid request gets a 400. That needs no pipelining: a busy
 * server learns late that its write has ended, and Python sends headers and body as two records.
 *
 * Bound: the socket is still paused, so only what was read from it already is parsed.
 */
import type { Socket } from "node:net";

interface Http1Socket extends Socket {
  readonly parser?: { pause(): void } | null;
}

function ignore(): void {}

/** Call it from the listener of a request: Node pauses the parser after that. */
export function keepParsing({ parser }: Http1Socket): void {
  if (parser) parser.pause = ignore;
}
