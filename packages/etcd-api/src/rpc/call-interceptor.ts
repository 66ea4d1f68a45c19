/**
 * The checks before every handler, like etcd's interceptors: the client version must be valid UTF-8, a
 * learner serves few methods, and a call that requires a leader (`hasleader: true`) is rejected or cancelled
 * while there is none.
 */
import type { EtcdBackend } from "../etcd-backend.ts";
import type { RpcCall } from "./rpc-call.ts";
import { type RpcError, rpcError } from "./rpc-error.ts";

/** The methods that a learner serves besides serializable ranges. */
const LEARNER_METHODS = new Set([
  "etcdserverpb.Maintenance/Status",
  "etcdserverpb.Maintenance/Snapshot",
  "grpc.health.v1.Health/Check",
  "grpc.health.v1.Health/Watch",
]);

/** What invalid UTF-8 in a header decodes to. */
const NO_UTF8 = "\ufffd";
const POLL_MS = 200;
/** As in etcd, streams that require a leader are cancelled after so many election timeouts without one. */
const LEADERLESS_ELECTIONS = 3;

/** The interceptor of one etcd API server. */
export class CallInterceptor {
  readonly #backend: EtcdBackend;
  readonly #electionMs: number;
  readonly #cutters = new Set<(error: RpcError) => void>();
  #poll: NodeJS.Timeout | undefined;
  #leaderlessSince: number | undefined;

  constructor(backend: EtcdBackend, electionMs: number) {
    this.#backend = backend;
    this.#electionMs = electionMs;
  }

  /** Throws if the call is rejected. A stream has no `request`. */
  check(call: RpcCall, request: unknown): void {
    const version = call.header("client-api-version");
    if (version?.includes(NO_UTF8)) throw rpcError("INVALID_CLIENT_API_VERSION");
    if (this.#backend.isLearner() && !isServedByLearner(call.method, request)) {
      throw rpcError("NOT_SUPPORTED_FOR_LEARNER");
    }
    if (!needsLeader(call) || this.#backend.hasLeader()) return;
    // Compat: the watches of a member that died reconnect at once, when etcd's followers still believe in it
    // and ours are already electing. kube-apiserver would drop the cache of each watch that is rejected.
    const isElecting = (this.#backend.leaderlessMs?.() ?? Number.POSITIVE_INFINITY) < this.#electionMs;
    if (request !== undefined || !isElecting) throw rpcError("NO_LEADER");
  }

  /**
   * Calls `cut` if the call requires a leader and there is none for too long. Returns a function that stops
   * it.
   */
  guard(call: RpcCall, cut: (error: RpcError) => void): () => void {
    if (!needsLeader(call)) return () => {};
    this.#cutters.add(cut);
    this.#poll ??= setInterval(() => this.#look(), POLL_MS).unref();
    return () => {
      this.#cutters.delete(cut);
      if (this.#cutters.size === 0) this.close();
    };
  }

  close(): void {
    clearInterval(this.#poll);
    this.#poll = undefined;
    this.#leaderlessSince = undefined;
  }

  #look(): void {
    if (this.#backend.hasLeader()) {
      this.#leaderlessSince = undefined;
      return;
    }
    const now = performance.now();
    this.#leaderlessSince ??= now;
    if (now - this.#leaderlessSince < LEADERLESS_ELECTIONS * this.#electionMs) return;
    for (const cut of [...this.#cutters]) cut(rpcError("NO_LEADER"));
  }
}

function needsLeader(call: RpcCall): boolean {
  return call.header("hasleader") === "true";
}

function isServedByLearner(method: string, request: unknown): boolean {
  if (LEARNER_METHODS.has(method)) return true;
  return (
    method === "etcdserverpb.KV/Range" &&
    (request as { serializable?: boolean } | undefined)?.serializable === true
  );
}
