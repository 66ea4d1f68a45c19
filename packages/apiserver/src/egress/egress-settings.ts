/**
 * The egress selector: reaches nodes, pods and services through a proxy if this server is not in their
 * network, as in kube-apiserver's EgressSelectorConfiguration. Plain data, the same in every serving process.
 */

/** An HTTP CONNECT proxy, or one that speaks konnectivity's gRPC. */
export type EgressSettings =
  | {
      readonly protocol: "HTTPConnect";
      readonly at: EgressSocket | EgressAddress;
    }
  | { readonly protocol: "GRPC"; readonly at: EgressSocket };

/** A Unix domain socket. */
export interface EgressSocket {
  readonly path: string;
}

/** An address; PEM strings, if it uses TLS. */
export interface EgressAddress {
  readonly host: string;
  readonly port: number;
  readonly tls?: {
    readonly ca?: string;
    readonly cert: string;
    readonly key: string;
    readonly serverName?: string;
  };
}
