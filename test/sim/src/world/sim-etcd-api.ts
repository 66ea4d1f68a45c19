/**
 * The etcd API of one process: the product's services, access check and message codecs, without HTTP/2 around
 * them. A call enters the process as one from a socket does: not before the member is ready for clients, and
 * not while it is paused.
 */

import type { Clock } from "@quorate/base";
import type { EtcdBackend } from "@quorate/etcd-api";
import { etcdServices } from "@quorate/etcd-api/services";
import { checkTxn } from "@quorate/mvcc";
import { ClusterMembership, type Replica, ReplicaKv } from "@quorate/replica";
import type { Life } from "./life.ts";

/** The response to a call, or the text of its error. */
export type CallResult<Response = Record<string, unknown>> =
  | { readonly response: Response; readonly error?: undefined }
  | { readonly response?: undefined; readonly error: string };

/** From a client to its member. */
const CLIENT_DELAY_MS = 0.1;
const FRAGMENT_BYTES = 2 * 1024 * 1024;
const NEVER_ABORTED = new AbortController().signal;

/** Passwords are stored as they are: bcrypt runs on threads that know nothing of simulated time. */
const PLAIN_PASSWORDS = {
  hash: async (password: string) => password,
  verify: async (password: string, hash: string) => password === hash,
};

function backendOf(replica: Replica): EtcdBackend {
  const notSimulated = () => Promise.reject(new Error("backups and the size of files are not simulated"));
  return {
    kv: new ReplicaKv(replica),
    checkTxn,
    membership: new ClusterMembership(replica, {}),
    store: () => replica.store,
    propose: (command, options) => replica.propose(command, options),
    hasLeader: () => replica.leader !== 0n,
    isLeader: () => replica.leader === replica.id,
    isLearner: () => replica.state.membership.isLearner(replica.id),
    snapshot: notSimulated,
    dbSize: notSimulated,
  };
}

/** Serves from `ready` to the end of the life. */
export class SimEtcdApi {
  readonly #life: Life;
  readonly #ready: Promise<void>;
  readonly #backend: EtcdBackend;
  readonly #services: ReturnType<typeof etcdServices>;
  isReady = false;

  constructor(replica: Replica, life: Life, clock: Clock, ready: Promise<void>) {
    this.#life = life;
    this.#ready = ready.then(() => {
      this.isReady = true;
    });
    this.#backend = backendOf(replica);
    this.#services = etcdServices({
      backend: this.#backend,
      fragmentBytes: FRAGMENT_BYTES,
      passwords: PLAIN_PASSWORDS,
      wallMs: () => clock.wallMs(),
    });
  }

  /** Calls a unary method of `etcdserverpb`, such as `KV/Put`. Never rejects. */
  call<Response>(name: string, message: object, token?: string): Promise<CallResult<Response>> {
    const { methods, interceptor } = this.#services;
    const { fullName, handler, request, response } = methods.find(
      (method) => method.fullName === `etcdserverpb.${name}`,
    )!;
    const call = {
      method: fullName,
      timeoutMs: undefined,
      certificateName: undefined,
      signal: NEVER_ABORTED,
      header: (header: string) => (header === "token" ? token : undefined),
    };
    return this.#enter(async () => {
      const decoded = request.decode(request.encode(message));
      interceptor.check(call, decoded);
      const result = await handler.handle(decoded as never, call);
      return response.decode(response.encode(result as object)) as Response;
    });
  }

  /** One message of a `LeaseKeepAlive` stream; the response is the TTL in seconds, 0 for no lease. */
  keepAlive(lease: bigint): Promise<CallResult<number>> {
    return this.#enter(() => this.#backend.kv.leaseKeepAlive(lease));
  }

  #enter<Response>(handle: () => Promise<Response>): Promise<CallResult<Response>> {
    const life = this.#life;
    return new Promise((resolve) => {
      const release = life.onEnd(() => resolve({ error: "connection reset" }));
      const run = (): void => {
        handle()
          .then(
            (response) => resolve({ response }),
            (error: Error) => resolve({ error: error.message }),
          )
          .finally(release);
      };
      void this.#ready.then(() => life.after(CLIENT_DELAY_MS, run));
    });
  }
}
