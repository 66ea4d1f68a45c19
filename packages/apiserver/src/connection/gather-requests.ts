/**
 * Batches the requests that arrive in one turn of the event loop and starts them together at its end. By then
 * their bodies have arrived, and they pass each step of a handler in sequence, while its code is in the CPU
 * caches. Their responses and their calls to the store also leave in that turn: a busy server's next one is
 * long. Reads go first, since they take a fraction of a write's time.
 */
import { endTurn } from "@quorate/base";
import { flushConnections, type RequestStream } from "@quorate/http2";

type Serve = (request: RequestStream) => void;

function isRead({ method }: RequestStream): boolean {
  return method === "GET";
}

/** The store first: it works in another thread meanwhile. */
function flush(): void {
  endTurn();
  flushConnections();
}

/** `serve` must not throw. It never sees a request that its client has cancelled in the same turn. */
export function gatherRequests(serve: Serve): Serve {
  let gathered: RequestStream[] = [];
  let writes: RequestStream[] = [];
  const serveAll = (requests: readonly RequestStream[]): void => {
    for (const request of requests) if (!request.sink.destroyed) serve(request);
  };
  const serveReads = (): void => {
    const reads = gathered.filter(isRead);
    writes = gathered.filter((request) => !isRead(request));
    gathered = [];
    serveAll(reads);
  };
  const steps = [serveReads, flush, () => serveAll(writes.splice(0)), flush];
  return (request) => {
    // Node runs the handlers' promise callbacks between two of these.
    if (gathered.push(request) === 1) for (const step of steps) setImmediate(step);
  };
}
