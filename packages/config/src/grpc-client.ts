/** gRPC clients: of KMS plugins, external token signers, konnectivity and trace collectors. */
import { ChannelCredentials, type ChannelOptions, Client, status } from "@grpc/grpc-js";

export type { Client, ClientDuplexStream } from "@grpc/grpc-js";

/** `path` may be `@name`, an abstract socket. Connects with the first call. */
export function connectToPlugin(path: string, options?: ChannelOptions): Client {
  // A leading zero byte marks an abstract socket.
  const socket = path.startsWith("@") ? `\0${path.slice(1)}` : path;
  return connectGrpc(`unix:${socket}`, { "grpc.default_authority": "localhost", ...options });
}

/** Without TLS, on a connection of its own. Connects with the first call. */
export function connectGrpc(target: string, options?: ChannelOptions): Client {
  return new Client(target, ChannelCredentials.createInsecure(), {
    "grpc.use_local_subchannel_pool": 1,
    "grpc.service_config_disable_resolution": 1,
    "grpc.enable_channelz": 0,
    "grpc.enable_http_proxy": 0,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 1_000,
    ...options,
  });
}

/** Go's names of gRPC's codes, which metrics and messages show. */
export function codeName(code: number): string {
  if (code === status.OK) return "OK";
  if (code === status.CANCELLED) return "Canceled";
  return (status[code] ?? "Unknown")
    .split("_")
    .map((word) => word[0] + word.slice(1).toLowerCase())
    .join("");
}
