/** Types of the client's bidirectional gRPC streams. */
import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { Encodable, MessageName } from "../codec/message-codec.ts";
import type { MessageTypes } from "../generated/etcd-types.ts";

/** A bidirectional stream. */
export type EtcdStream<Request extends MessageName, Response extends MessageName> = ClientDuplexStream<
  Encodable<Request>,
  MessageTypes[Response]
>;

/** A stream of etcd's Watch RPC. */
export type WatchRpc = EtcdStream<"etcdserverpb.WatchRequest", "etcdserverpb.WatchResponse">;
