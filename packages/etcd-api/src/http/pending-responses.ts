/** The HTTP/1.1 responses that a shutdown waits for. HTTP/2 connections are drained by the gRPC server. */
import type { ServerResponse } from "node:http";

/** The unfinished responses of one server. */
export class PendingResponses {
  readonly #responses = new Set<ServerResponse>();
  readonly #idle = Promise.withResolvers<void>();
  #isDraining = false;

  add(response: ServerResponse): void {
    if (this.#isDraining) response.setHeader("connection", "close");
    this.#responses.add(response);
    response.on("close", () => {
      this.#responses.delete(response);
      if (this.#isDraining && this.#responses.size === 0) this.#idle.resolve();
    });
  }

  /** Ends keep-alive; resolves when all responses are sent, or after `graceMs`. */
  async drain(graceMs: number): Promise<void> {
    this.#isDraining = true;
    if (this.#responses.size === 0) return;
    for (const response of this.#responses)
      if (!response.headersSent) response.setHeader("connection", "close");
    const timer = setTimeout(this.#idle.resolve, graceMs);
    await this.#idle.promise;
    clearTimeout(timer);
  }
}
