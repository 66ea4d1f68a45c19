/**
 * Batches the requests that arrive in one turn of the event loop and starts them together at its end. By then
 * their bodies have arrived, and they pass each step of a handler in sequence, while its code is in the CPU
 * caches. Those that the watch cache answers are also sent in that turn: a busy server's next one is long.
 */
import { flushConnections, type RequestStream } from "@quorate/http2";

type Serve = (request: RequestStream) => void;

/** `serve` must not throw. It never sees a request that its client has cancelled in the same turn. */
export function gatherRequests(serve: Serve): Serve {
  let gathered: RequestStream[] = [];
  const serveAll = (): void => {
    const requests = gathered;
    gathered = [];
    for (const request of requests) if (!request.sink.destroyed) serve(request);
  };
  return (request) => {
    if (gathered.push(request) > 1) return;
    setImmediate(serveAll);
    // Node runs the handlers' promise callbacks between these two.
    setImmediate(flushConnections);
  };
}
