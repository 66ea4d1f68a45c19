/** Streams a backend's response to the client, with backpressure. */

import { guardStream } from "@quorate/base";
import type { ResponseSink } from "@quorate/http2";
import type { Exchange } from "../exchange.ts";
import type { BackendResponse } from "./backend.ts";
import { responseHeaders } from "./forwarded-headers.ts";

const EMPTY_STATUSES: ReadonlySet<number> = new Set([204, 304]);

/** Sends the response to the client; resolves when it is sent or the client gone. */
export async function sendResponse(exchange: Exchange, response: BackendResponse): Promise<void> {
  const { status, headers, body } = response;
  const forwarded = responseHeaders(headers);
  if (exchange.method === "HEAD" || EMPTY_STATUSES.has(status)) {
    exchange.respondEmpty(status, forwarded);
    body.resume();
    return;
  }
  const sink = exchange.begin(status, "", forwarded);
  if (sink === undefined) body.destroy();
  else await pump(exchange, response, sink);
}

function pump(exchange: Exchange, { body, isWhole }: BackendResponse, sink: ResponseSink): Promise<void> {
  return new Promise((resolve) => {
    let isEnded = false;
    const flow = (): void => {
      body.resume();
    };
    const done = (): void => {
      sink.off("drain", flow);
      sink.off("close", gone);
      resolve();
    };
    const gone = (): void => {
      if (!isEnded) body.destroy();
      done();
    };
    sink.on("drain", flow);
    sink.on("close", gone);
    guardStream(body).on("data", (chunk: Buffer) => {
      // A stop has ended the response; over HTTP/1.1 a write would now be an uncaught error.
      if (sink.writableEnded) return;
      exchange.bytesSent += chunk.length;
      if (!sink.write(chunk)) body.pause();
    });
    const end = (): void => {
      if (isEnded || sink.destroyed) return;
      isEnded = true;
      if (body.readableEnded && isWhole()) sink.end();
      else exchange.abort();
      done();
    };
    body.on("end", end);
    body.on("error", end);
    body.on("close", end);
  });
}
