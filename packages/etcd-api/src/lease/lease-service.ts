/** etcd's Lease service over the Kv port. */

import { ProtoWriter } from "@quorate/base";
import type { Kv, LeaseId, ResponseHeader } from "@quorate/mvcc";
import { type AccessCheck, timeoutOf } from "../auth/access-check.ts";
import type { Partially } from "../codec/message-codec.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { writeHeader } from "../kv/kv-encoding.ts";
import { headerMessage } from "../kv/kv-messages.ts";
import { inTurns } from "../rpc/in-turns.ts";
import { type MessageStream, type RpcCall, type ServiceHandlers, streaming, unary } from "../rpc/rpc-call.ts";
import { grantLease } from "./grant-lease.ts";
import { encodeLeaseStatus, encodeLeases } from "./lease-encoding.ts";

/** Bound: renewals of one stream that are in flight. */
const RENEWALS_MAX = 1_000;
/** The tags of a LeaseKeepAliveResponse. */
const RENEWED = { id: 0x10, ttl: 0x18 } as const;

const scratch = new ProtoWriter();

/** The handlers of etcdserverpb.Lease. */
export class LeaseService {
  readonly #backend: EtcdBackend;
  readonly #kv: Kv;
  readonly #access: AccessCheck;

  constructor(backend: EtcdBackend, access: AccessCheck) {
    this.#backend = backend;
    this.#kv = backend.kv;
    this.#access = access;
  }

  handlers(): ServiceHandlers {
    return {
      LeaseGrant: unary((message: pb.LeaseGrantRequest, call) => this.#grant(message, call)),
      LeaseRevoke: unary((message: pb.LeaseRevokeRequest, call) => this.#revoke(message, call)),
      LeaseTimeToLive: unary((message: pb.LeaseTimeToLiveRequest, call) => this.#timeToLive(message, call)),
      LeaseLeases: unary((_message: pb.LeaseLeasesRequest, call) => this.#leases(call)),
      LeaseKeepAlive: streaming(
        (stream: MessageStream<pb.LeaseKeepAliveRequest, Partially<pb.LeaseKeepAliveResponse>>, call) =>
          this.#keepAlive(stream, call),
      ),
    };
  }

  async #grant(message: pb.LeaseGrantRequest, call: RpcCall): Promise<Partially<pb.LeaseGrantResponse>> {
    const request = { id: message.ID, ttlSeconds: Math.max(0, message.TTL) };
    const lease = await grantLease(this.#kv, this.#access, request, call);
    return { header: this.#header(), ID: lease.id, TTL: lease.grantedTtlSeconds };
  }

  async #revoke(message: pb.LeaseRevokeRequest, call: RpcCall): Promise<Partially<pb.LeaseRevokeResponse>> {
    // Safety: the state machine rejects an anonymous caller only by the lease's keys, and root not at all.
    const hasKeys = Boolean(this.#backend.store().leases.find(message.ID)?.keys.size);
    if (this.#access.isOn || !hasKeys) await this.#kv.barrier(timeoutOf(call));
    this.#access.checkKnown(call);
    const header = await this.#kv.leaseRevoke(message.ID, this.#access.optionsOf(call));
    return { header: headerMessage(header) };
  }

  async #timeToLive(message: pb.LeaseTimeToLiveRequest, call: RpcCall) {
    const lease = await this.#kv.leaseTimeToLive(message.ID, message.keys, timeoutOf(call));
    this.#access.checkKnown(call);
    // Compat: anyone may query a lease without its keys.
    if (message.keys) this.#access.checkLeaseKeys(call, [message.ID]);
    return inTurns(encodeLeaseStatus(this.#backend.store().header(), lease));
  }

  async #leases(call: RpcCall) {
    const ids = await this.#kv.leases(timeoutOf(call));
    this.#access.checkKnown(call);
    // As in etcd, listing leases needs read permission on the keys of all of them.
    this.#access.checkLeaseKeys(call, ids);
    return inTurns(encodeLeases(this.#backend.store().header(), ids));
  }

  async #keepAlive(
    stream: MessageStream<pb.LeaseKeepAliveRequest, Partially<pb.LeaseKeepAliveResponse>>,
    call: RpcCall,
  ): Promise<void> {
    for (;;) {
      // A client renews all its leases on one stream: they go to the leader together, and come back in order.
      const requests = await stream.requests.take(RENEWALS_MAX);
      if (requests.length === 0) return;
      // Safety: a lease may be revoked before its response is sent; the revision is from before.
      const header = this.#backend.store().header();
      const renewals = requests.map(({ ID }) => this.#renew(ID, call));
      // The first failure ends the stream; later renewals are not awaited.
      if (renewals.length > 1) Promise.all(renewals).catch(() => {});
      let hasRoom = true;
      for (let at = 0; at < requests.length; at++) {
        const ttl = await renewals[at]!;
        hasRoom = stream.send(this.#renewed(header, requests[at]!.ID, ttl));
      }
      if (!hasRoom) await stream.drained();
    }
  }

  #renewed(header: ResponseHeader, id: LeaseId, ttlSeconds: number): Buffer {
    writeHeader(scratch.clear(), header);
    scratch.idField(RENEWED.id, id);
    scratch.numberField(RENEWED.ttl, ttlSeconds);
    return scratch.take();
  }

  #renew(id: LeaseId, call: RpcCall): Promise<number> {
    return this.#access.isOn ? this.#renewChecked(id, call) : this.#kv.leaseKeepAlive(id);
  }

  /** As in etcd, keeping a lease alive needs write permission on its keys. */
  async #renewChecked(id: LeaseId, call: RpcCall): Promise<number> {
    this.#access.checkKnown(call);
    this.#backend.store().permission.checkLease(this.#access.callerOf(call), id);
    return this.#kv.leaseKeepAlive(id);
  }

  #header(): Partially<pb.ResponseHeader> {
    return headerMessage(this.#backend.store().header());
  }
}
