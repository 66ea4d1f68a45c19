/**
 * The placeholder on the ports of a simulated container: a small HTTP server that responds with the pod's
 * name, so that port forwarding has a target.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** The server of one pod; started with the first connection. */
export class PlaceholderServer {
  readonly #text: string;
  #server: Server | undefined;
  #port: Promise<number> | undefined;

  /** `pod` and `node` are names. */
  constructor(pod: string, node: string) {
    this.#text = `pod ${pod} on ${node} is simulated: this response is from its node\n`;
  }

  /** Where it listens on loopback. */
  port(): Promise<number> {
    this.#port ??= this.#open();
    return this.#port;
  }

  close(): void {
    this.#server?.close();
    this.#server?.closeAllConnections();
  }

  async #open(): Promise<number> {
    const server = createServer((request, response) => {
      request.resume();
      response.writeHead(200, { "content-type": "text/plain" }).end(this.#text);
    });
    this.#server = server;
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return (server.address() as AddressInfo).port;
  }
}
