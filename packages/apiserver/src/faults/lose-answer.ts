/** Keeps from a client how its request went. */
import type { RequestStream } from "@quorate/http2";
import type { StatusError } from "@quorate/object";

/** It hears the error in place of the answer; without one its connection breaks. */
export function loseAnswer(request: RequestStream, instead: StatusError | undefined): void {
  if (instead === undefined) request.abort();
  else if (request.respond(instead.status.code ?? 500, { "content-type": "application/json" }, false)) {
    request.sink.end(Buffer.from(JSON.stringify(instead.status)));
  }
}
