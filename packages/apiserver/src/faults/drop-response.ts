/** Fault injection: the request is carried out, but its client never gets the response. */
import type { RequestStream } from "@quorate/http2";
import type { StatusError } from "@quorate/object";

/** A responder that sends the error `instead` in place of any response, or without one aborts the request. */
export function dropResponse(request: RequestStream, instead?: StatusError): Pick<RequestStream, "respond"> {
  return {
    respond() {
      if (instead === undefined) request.abort();
      else if (request.respond(instead.status.code ?? 500, { "content-type": "application/json" }, false)) {
        request.sink.end(Buffer.from(JSON.stringify(instead.status)));
      }
      return false;
    },
  };
}
