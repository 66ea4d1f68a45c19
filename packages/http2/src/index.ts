export { BLOCK_BYTES_MAX, giveBlocks, joinInBlock, takeBlock } from "./block-pool.ts";
export { H2_ERROR } from "./frame.ts";
export { H2Connection, type H2ConnectionOptions } from "./h2-connection.ts";
export { H2Stream } from "./h2-stream.ts";
export { HeaderBlock } from "./header-block.ts";
export { CompressionError, type HeaderField, HpackDecoder } from "./hpack-decoder.ts";
export { decodeHuffman } from "./huffman.ts";
export { flushConnections } from "./outbox.ts";
export { readInto, readIntoPool } from "./read-into.ts";
export { boundTlsWrites } from "./request/bound-tls-writes.ts";
export { Http1Request } from "./request/http1-request.ts";
export { Http1Upgrade, isUpgrade } from "./request/http1-upgrade.ts";
export { Http2Request } from "./request/http2-request.ts";
export { keepParsing } from "./request/keep-parsing.ts";
export { discardRestOfBody, isEnding, rejectClient } from "./request/lingering-close.ts";
export { nodeHttp } from "./request/node-http.ts";
export { noteHttp1Request } from "./request/note-http1-request.ts";
export { readHead } from "./request/request-head.ts";
export type {
  BodyListener,
  RequestStream,
  ResponseSink,
  SwitchedConnection,
} from "./request/request-stream.ts";
export { readableText, wireText } from "./wire-text.ts";
