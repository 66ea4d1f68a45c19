/**
 * etcd's Election service (leader election): the first to campaign for a name leads until its key is deleted.
 */
import type { KeyValue, ResponseHeader, WatchRequest } from "@quorate/mvcc";
import type { AccessCheck } from "../auth/access-check.ts";
import type { Partially } from "../codec/message-codec.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { headerMessage, kvMessage } from "../kv/kv-messages.ts";
import {
  type MessageStream,
  onlyRequest,
  type RpcCall,
  type ServiceHandlers,
  streaming,
  unary,
} from "../rpc/rpc-call.ts";
import { GRPC, RpcError, rpcError } from "../rpc/rpc-error.ts";
import { endOf, PrefixOrder, prefixOf } from "./prefix-order.ts";

/** The handlers of v3electionpb.Election. */
export class ElectionService {
  readonly #backend: EtcdBackend;
  readonly #access: AccessCheck;
  readonly #order: PrefixOrder;

  constructor(backend: EtcdBackend, access: AccessCheck) {
    this.#backend = backend;
    this.#access = access;
    this.#order = new PrefixOrder(backend, access);
  }

  handlers(): ServiceHandlers {
    return {
      Campaign: unary((message: pb.CampaignRequest, call) => this.#campaign(message, call)),
      Proclaim: unary((message: pb.ProclaimRequest, call) => this.#proclaim(message, call)),
      Leader: unary((message: pb.LeaderRequest, call) => this.#leader(message, call)),
      Resign: unary((message: pb.ResignRequest, call) => this.#resign(message, call)),
      Observe: streaming((stream: MessageStream<pb.LeaderRequest, Partially<pb.LeaderResponse>>, call) =>
        this.#observe(stream, call),
      ),
    };
  }

  async #campaign(message: pb.CampaignRequest, call: RpcCall): Promise<Partially<pb.CampaignResponse>> {
    const { name } = message;
    const elected = await this.#order.enter(name, message.lease, message.value, call);
    // Deviation: etcd tells a candidate whose lease has ended that it leads.
    if (!elected) throw rpcError("LEASE_NOT_FOUND");
    const { key, lease, createRevision: rev, header } = elected;
    return { header: headerMessage(header), leader: { name, key, rev, lease } };
  }

  async #proclaim(message: pb.ProclaimRequest, call: RpcCall): Promise<Partially<pb.ProclaimResponse>> {
    const { key, rev, lease } = leaderOf(message.leader);
    const { succeeded, header } = await this.#backend.kv.txn(
      {
        compare: [{ key, target: "create", createRevision: rev, result: "equal" }],
        success: [{ op: "put", request: { key, value: message.value, lease } }],
        failure: [],
      },
      this.#access.optionsOf(call),
    );
    if (!succeeded) throw new RpcError(GRPC.UNKNOWN, "election: not leader");
    return { header: headerMessage(header) };
  }

  async #leader(message: pb.LeaderRequest, call: RpcCall): Promise<Partially<pb.LeaderResponse>> {
    const prefix = prefixOf(message.name);
    const { kv, header } = await this.#order.first(prefix, call);
    this.#access.checkRead(call, prefix, endOf(prefix));
    if (!kv) throw new RpcError(GRPC.UNKNOWN, "election: no leader");
    return { header: headerMessage(header), kv: kvMessage(kv) };
  }

  async #resign(message: pb.ResignRequest, call: RpcCall): Promise<Partially<pb.ResignResponse>> {
    const { key, rev } = leaderOf(message.leader);
    const { header } = await this.#backend.kv.txn(
      {
        compare: [{ key, target: "create", createRevision: rev, result: "equal" }],
        success: [{ op: "delete-range", request: { key } }],
        failure: [],
      },
      this.#access.optionsOf(call),
    );
    return { header: headerMessage(header) };
  }

  /** Sends the leader's key at each change of leader or value. */
  async #observe(
    stream: MessageStream<pb.LeaderRequest, Partially<pb.LeaderResponse>>,
    call: RpcCall,
  ): Promise<void> {
    const { name } = await onlyRequest(stream);
    const prefix = prefixOf(name);
    const rangeEnd = endOf(prefix);
    let checkPermitted: (() => void) | undefined;
    let sent = 0;
    const send = async (kv: KeyValue, header: ResponseHeader) => {
      checkPermitted?.();
      if (kv.modRevision === sent) return;
      sent = kv.modRevision;
      if (!stream.send({ header: headerMessage(header), kv: kvMessage(kv) })) await stream.drained();
    };
    while (!call.signal.aborted) {
      const { kv, header } = await this.#order.first(prefix, call);
      checkPermitted ??= this.#access.authorizeStream(call, prefix, rangeEnd);
      if (kv) await send(kv, header);
      // Without a leader the first key that is put leads. Bound: values that a slow client has not read yet
      // wait in the store's history.
      let watched: WatchRequest = kv ? { key: kv.key } : { key: prefix, rangeEnd, noDelete: true };
      for (let revision = header.revision; ; ) {
        const batch = await this.#order.nextChanges({ ...watched, startRevision: revision + 1 }, call);
        const change = batch?.changes[0];
        if (!batch || change?.type !== "put") break;
        revision = batch.revision;
        watched = { key: change.kv.key };
        await send(change.kv, this.#backend.store().header(revision));
      }
    }
  }
}

function leaderOf(leader: pb.LeaderKey | undefined): pb.LeaderKey {
  if (!leader) throw new RpcError(GRPC.UNKNOWN, '"leader" field must be provided');
  return leader;
}
