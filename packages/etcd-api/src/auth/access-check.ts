/**
 * Authentication and authorization of the etcd API on a member whose state may lag behind the cluster's.
 *
 * Safety: the local auth state alone authorizes nothing newer than itself.
 *   - A write always carries its caller, the anonymous one too, and is authorized when it is applied.
 *   - A read is authorized against the state that it reads: after its read barrier, if it has one.
 *   - What the state machine does not authorize in full (administration, membership) waits for a barrier.
 *   - A watch is authorized again before the first event that follows a change of auth.
 *
 * The API server's own writes carry no caller, so etcd's auth does not apply to them.
 */
import type { Caller, CallOptions, CommandResponse, LeaseId, PlainCommand, RequestOp } from "@quorate/mvcc";
import type { EtcdBackend } from "../etcd-backend.ts";
import type { RpcCall } from "../rpc/rpc-call.ts";
import { rpcError } from "../rpc/rpc-error.ts";
import { accessOfEmptyRanges, isEmptyRange } from "./empty-ranges.ts";
import type { TokenClaims, TokenProvider } from "./token-provider.ts";

/** The caller of a call without credentials, and of every call while auth is off here. */
const ANONYMOUS: Caller = { user: "", authRevision: 0 };
const NO_OPTIONS: CallOptions = {};
const AS_ANONYMOUS = { caller: ANONYMOUS } as const;

/** The auth checks of one etcd API server. */
export class AccessCheck {
  readonly #backend: EtcdBackend;
  readonly #tokens: TokenProvider;
  readonly #trustCertificates: boolean;
  /** The claims of calls whose token has a valid signature. */
  readonly #claims = new WeakMap<RpcCall, TokenClaims>();

  constructor(backend: EtcdBackend, tokens: TokenProvider, trustCertificates: boolean) {
    this.#backend = backend;
    this.#tokens = tokens;
    this.#trustCertificates = trustCertificates;
  }

  get isOn(): boolean {
    return this.#backend.store().auth.enabled;
  }

  /** Grows with every change of auth. The auth revision alone does not: `auth enable` leaves it as it is. */
  get generation(): number {
    const { auth } = this.#backend.store();
    return 2 * auth.revision + (auth.enabled ? 1 : 0);
  }

  /** Whether the call has a token or a certificate that names a user. */
  hasCredentials(call: RpcCall): boolean {
    return tokenOf(call) !== undefined || (this.#trustCertificates && Boolean(call.certificateName));
  }

  /**
   * Verifies the signature of the call's token for `callerOf`. If another member issued the token from a
   * newer auth state than this member has, it catches up first. A bad token is rejected by `callerOf`.
   */
  async verifyToken(call: RpcCall): Promise<void> {
    const token = tokenOf(call);
    if (token === undefined) return;
    if (this.isOn && !this.#tokens.canVerify) await this.#barrier(call);
    const claims = await this.#tokens.verify(token);
    if (!claims) return;
    this.#claims.set(call, claims);
    if (claims.revision > this.#backend.store().auth.revision) await this.#barrier(call);
  }

  /** The caller by the local auth state; anonymous while auth is off. Throws INVALID_AUTH_TOKEN. */
  callerOf(call: RpcCall): Caller {
    const { auth } = this.#backend.store();
    if (!auth.enabled) return ANONYMOUS;
    const token = tokenOf(call);
    if (token !== undefined) {
      // The secret of simple tokens may have been applied only after the call began.
      const claims = this.#claims.get(call) ?? this.#tokens.verifySimple(token);
      const caller = claims && this.#tokens.callerOf(claims, auth);
      if (!caller) throw rpcError("INVALID_AUTH_TOKEN");
      return caller;
    }
    if (this.#trustCertificates && call.certificateName) {
      return { user: call.certificateName, authRevision: auth.revision };
    }
    return ANONYMOUS;
  }

  /** Throws unless auth is off or the call is authenticated. */
  checkKnown(call: RpcCall): void {
    if (this.isOn && this.callerOf(call) === ANONYMOUS) throw rpcError("USER_EMPTY");
  }

  /** Throws unless the caller may read all of the range. Call it in the same turn as the read. */
  checkRead(call: RpcCall, key: Uint8Array, rangeEnd?: Uint8Array): void {
    const { auth } = this.#backend.store();
    if (!auth.enabled) return;
    const caller = this.callerOf(call);
    auth.checkRange(caller, "read", key, isEmptyRange(key, rangeEnd) ? undefined : rangeEnd);
    // Compat: etcd also rejects a JWT from an auth revision that the cluster has not reached.
    if (caller.authRevision !== auth.revision) throw rpcError("AUTH_OLD_REVISION");
  }

  /**
   * `checkRead` for a long-running read: a watch, a streamed range, the wait for a lock. The returned
   * function throws once the caller has lost the permission, was deleted or got another password; it is cheap
   * while auth does not change. A token that merely expires does not end the read, as in etcd.
   */
  authorizeStream(call: RpcCall, key: Uint8Array, rangeEnd?: Uint8Array): () => void {
    this.checkRead(call, key, rangeEnd);
    let caller = this.callerOf(call);
    let generation = this.generation;
    return () => {
      if (generation === this.generation) return;
      const { auth } = this.#backend.store();
      if (auth.enabled) {
        if (caller === ANONYMOUS || tokenOf(call) === undefined) caller = this.callerOf(call);
        else if ((auth.findUser(caller.user)?.tokensSince ?? Infinity) > caller.authRevision) {
          throw rpcError("INVALID_AUTH_TOKEN");
        } else caller = { user: caller.user, authRevision: auth.revision };
        auth.checkRange(caller, "read", key, rangeEnd);
      }
      generation = this.generation;
    };
  }

  /**
   * Rejects unless the caller has the permission for the empty ranges of a write. Safety: the state machine
   * lets some pass, and must go on doing so, or the entries of a log or a backup would replay differently.
   */
  async authorizeEmptyRanges(call: RpcCall, write: RequestOp): Promise<void> {
    const needed = accessOfEmptyRanges(write);
    if (needed.length === 0) return;
    await this.#barrier(call);
    const caller = this.callerOf(call);
    for (const { type, key } of needed) this.#backend.store().auth.checkRange(caller, type, key);
  }

  /** Throws unless auth is off or the caller is root, by the local state: for what only reads that state. */
  checkAdmin(call: RpcCall): void {
    this.#backend.store().auth.checkAdmin(this.callerOf(call));
  }

  /** Rejects unless auth is off or the caller is root, by the cluster's current auth state. */
  async authorizeAdmin(call: RpcCall): Promise<void> {
    await this.#barrier(call);
    this.checkAdmin(call);
  }

  /**
   * Throws unless the caller may read the keys of all the leases, or is root; as etcd, whose administrators
   * need no token of the newest revision for it.
   */
  checkLeaseKeys(call: RpcCall, ids: readonly LeaseId[]): void {
    const { auth, leases } = this.#backend.store();
    if (!auth.enabled) return;
    const caller = this.callerOf(call);
    if (auth.findUser(caller.user)?.roles.includes("root")) return;
    for (const id of ids) {
      for (const key of leases.find(id)?.keys ?? [])
        auth.checkRange(caller, "read", Buffer.from(key, "latin1"));
    }
  }

  /** The options of a Kv write for a call: its timeout and its caller. */
  optionsOf(call: RpcCall): CallOptions {
    const caller = this.callerOf(call);
    const { timeoutMs } = call;
    if (timeoutMs !== undefined) return { timeoutMs, canFailOver: true, caller };
    return caller === ANONYMOUS ? AS_ANONYMOUS : { caller };
  }

  /** Proposes a command in the caller's name. */
  propose(command: PlainCommand, call: RpcCall): Promise<CommandResponse | undefined> {
    return this.#backend.propose({ op: "as-user", caller: this.callerOf(call), command }, timeoutOf(call));
  }

  #barrier(call: RpcCall): Promise<unknown> {
    return this.#backend.kv.barrier(timeoutOf(call));
  }
}

function tokenOf(call: RpcCall): string | undefined {
  return call.header("token") ?? call.header("authorization");
}

/**
 * The time left until the call's deadline. Compat: etcd's clients try another member only after an error, so
 * a member without a quorum must not keep the call until that deadline.
 */
export function timeoutOf(call: RpcCall): CallOptions {
  const { timeoutMs } = call;
  return timeoutMs === undefined ? NO_OPTIONS : { timeoutMs, canFailOver: true };
}
