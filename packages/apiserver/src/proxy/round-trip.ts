/** One request to a backend, retried where a pooled connection closes under it, as Go's transport does. */
import type { Backend, BackendCall, BackendRequest, BackendResponse } from "./backend.ts";

const IDEMPOTENT_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/** One instance per request. */
export class RoundTrip {
  readonly #backend: Backend;
  readonly #request: BackendRequest;
  #call: BackendCall | undefined;
  #isAborted = false;

  constructor(backend: Backend, request: BackendRequest) {
    this.#backend = backend;
    this.#request = request;
  }

  /** Rejects if no response arrives. `sendBody` is called once, for a request that has a body. */
  async send(sendBody?: (call: BackendCall) => void): Promise<BackendResponse> {
    const { method, hasBody } = this.#request;
    for (let mayRetry = !hasBody && IDEMPOTENT_METHODS.has(method); ; mayRetry = false) {
      const call = await this.#backend.open(this.#request);
      this.#call = call;
      // `response` reports the error; without a listener it would end the process.
      call.body.on("error", () => {});
      if (this.#isAborted) call.abort();
      else if (hasBody) sendBody?.(call);
      try {
        return await call.response;
      } catch (error) {
        if (!mayRetry || !call.isOnReused || this.#isAborted) throw error;
      }
    }
  }

  /** Ends the request at any stage, including its response's body. */
  abort(): void {
    this.#isAborted = true;
    this.#call?.abort();
  }
}
