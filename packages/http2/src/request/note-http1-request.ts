/** Reports HTTP/1.1 requests to the connection budget; `H2Connection` does so for HTTP/2. */
import type { Socket } from "node:net";
import { clientConnections } from "@quorate/base/connection-budget";

/** What `node:http` keeps on a socket: its parser until an upgrade, and the response that is in flight. */
interface Http1Socket extends Socket {
  readonly parser?: object | null;
  readonly _httpMessage?: object | null;
}

/** From now on the connection may be evicted for a new one only between two requests. */
export function noteHttp1Request(socket: Http1Socket): void {
  clientConnections.established(socket, () => Boolean(socket.parser) && !socket._httpMessage);
}
