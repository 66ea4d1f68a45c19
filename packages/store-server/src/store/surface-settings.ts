/** The etcd API's settings, as plain data for the thread that serves it. Loads none of its code. */
import { ETCD_DEFAULTS } from "@quorate/base";
import type { TlsFiles } from "@quorate/cluster-pki/read-pem";
import type { ClientTls, EtcdApiOptions, HttpAccess, JwtOptions } from "@quorate/etcd-api";

/** Listeners, TLS, auth and limits of the etcd API. */
export interface EtcdApiSettings extends Pick<EtcdApiOptions, "extensiveMetrics" | "features"> {
  readonly listenUrls: readonly string[];
  /** Addresses for HTTP alone; where there are any, `listenUrls` serve gRPC alone. */
  readonly listenHttpUrls: readonly string[];
  readonly listenMetricsUrls: readonly string[];
  readonly tls: ClientTls | undefined;
  /** The files of `tls`, for reloading; absent if the caller reloads them. */
  readonly tlsFiles?: TlsFiles;
  /** The common name of a client's certificate is its user. */
  readonly certificateNamesAreUsers: boolean;
  readonly jwt: JwtOptions | undefined;
  readonly tokenTtlSeconds: number;
  readonly bcryptCost: number;
  readonly txnOpsMax: number;
  readonly requestBytesMax: number;
  readonly concurrentStreamsMax: number;
  readonly keepAliveIntervalMs: number;
  readonly keepAliveTimeoutMs: number;
  readonly electionMs: number;
  readonly learnersMax: number;
  readonly gateway: boolean;
  readonly httpAccess: HttpAccess;
}

/** etcd's defaults; addresses and certificates are the member's own. */
export const DEFAULT_ETCD_API: Omit<EtcdApiSettings, "listenUrls" | "tls" | "electionMs"> = {
  listenHttpUrls: [],
  listenMetricsUrls: [],
  certificateNamesAreUsers: false,
  jwt: undefined,
  tokenTtlSeconds: ETCD_DEFAULTS.tokenTtlSeconds,
  bcryptCost: ETCD_DEFAULTS.bcryptCost,
  txnOpsMax: ETCD_DEFAULTS.txnOpsMax,
  requestBytesMax: ETCD_DEFAULTS.requestBytesMax,
  concurrentStreamsMax: ETCD_DEFAULTS.concurrentStreamsMax,
  keepAliveIntervalMs: ETCD_DEFAULTS.keepAliveIntervalMs,
  keepAliveTimeoutMs: ETCD_DEFAULTS.keepAliveTimeoutMs,
  learnersMax: ETCD_DEFAULTS.learnersMax,
  gateway: true,
  httpAccess: { origins: ["*"], hosts: ["*"] },
};
