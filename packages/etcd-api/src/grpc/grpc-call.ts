/** Parses the headers of a gRPC request. */

import { hasCode, lookupTable } from "@quorate/base";
import type { HeaderField } from "@quorate/http2";
import type { RpcCall } from "../rpc/rpc-call.ts";
import { GRPC, RpcError, rpcErrorOf } from "../rpc/rpc-error.ts";

const TIMEOUT = /^\d{1,8}[HMSmun]$/;
/** Units of grpc-timeout in milliseconds. */
const TIMEOUT_UNITS: Readonly<Record<string, number>> = lookupTable({
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
});

/** The methods that etcd's client does not retry after `Unavailable`, since they may have taken effect. */
const WRITES = /^etcdserverpb\.(KV\/(Put|DeleteRange|Txn|Compact)$|Auth\/)/;

/** One call. */
export class GrpcCall implements RpcCall {
  method = "";
  readonly path: string;
  readonly httpMethod: string;
  /** Whether its content type is gRPC. */
  readonly isGrpc: boolean;
  /** The error in a call's headers, if any. */
  readonly fault: string | undefined;
  /** How messages are compressed. */
  readonly encoding: string | undefined;
  readonly certificateName: string | undefined;
  readonly #fields: readonly HeaderField[];
  readonly #deadline: number | undefined;
  #controller: AbortController | undefined;
  #isAborted = false;

  constructor(fields: readonly HeaderField[], certificateName: string | undefined) {
    this.#fields = fields;
    this.certificateName = certificateName;
    let path = "";
    let httpMethod = "";
    let type = "";
    let timeout: string | undefined;
    for (const { 0: name, 1: value } of fields) {
      if (name === ":path") path = value;
      else if (name === ":method") httpMethod = value;
      else if (name === "content-type") type = value;
      else if (name === "grpc-timeout") timeout = value;
      else if (name === "grpc-encoding") this.encoding = value;
    }
    this.path = path;
    this.httpMethod = httpMethod;
    this.isGrpc = type === "application/grpc" || /^application\/grpc[+;]/.test(type);
    if (timeout !== undefined && !TIMEOUT.test(timeout)) this.fault = `malformed grpc-timeout: ${timeout}`;
    const timeoutMs = timeout === undefined || this.fault ? undefined : parseTimeout(timeout);
    this.#deadline = timeoutMs === undefined ? undefined : performance.now() + timeoutMs;
  }

  get timeoutMs(): number | undefined {
    return this.#deadline === undefined ? undefined : Math.max(1, this.#deadline - performance.now());
  }

  get signal(): AbortSignal {
    if (!this.#controller) {
      this.#controller = new AbortController();
      if (this.#isAborted) this.#controller.abort();
    }
    return this.#controller.signal;
  }

  header(name: string): string | undefined {
    for (const field of this.#fields) if (field[0] === name) return field[1];
    return undefined;
  }

  abort(): void {
    this.#isAborted = true;
    this.#controller?.abort();
  }

  /** The error for the client; after the deadline it is the one that the client reports itself. */
  failureOf(error: unknown): RpcError {
    const failure = rpcErrorOf(error);
    if (failure.code !== GRPC.UNAVAILABLE) return failure;
    if (this.#deadline !== undefined && performance.now() >= this.#deadline - 1) {
      return new RpcError(GRPC.DEADLINE_EXCEEDED, "context deadline exceeded");
    }
    // Compat: by this code etcd has its client send a write to another member. Safety: only for a write that
    // no leader has got, since it would be applied twice otherwise.
    const isUnsent = hasCode(error, "NO_LEADER") && WRITES.test(this.method);
    return isUnsent ? new RpcError(GRPC.DEADLINE_EXCEEDED, failure.details) : failure;
  }
}

/** Milliseconds. */
function parseTimeout(text: string): number {
  return Number(text.slice(0, -1)) * TIMEOUT_UNITS[text.charAt(text.length - 1)]!;
}
