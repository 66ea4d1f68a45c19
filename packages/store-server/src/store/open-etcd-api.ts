/**
 * Serves the etcd API over a replica, in the replica's thread (ADR 0013). Its settings are plain data, so
 * that they can be passed to that thread; files are read beforehand.
 */

import { readTls } from "@quorate/cluster-pki/read-pem";
import { logOfLines, RenewedFiles } from "@quorate/cluster-pki/renewed-files";
import {
  type ClientTls,
  type EtcdApi,
  type EtcdApiOptions,
  JwtSigner,
  startEtcdApi,
} from "@quorate/etcd-api";
import type { Replica } from "@quorate/replica";
import { replicaBackend } from "./replica-backend.ts";
import type { EtcdApiSettings } from "./surface-settings.ts";

/** Callbacks from the etcd API to its owner. */
export interface EtcdApiHooks extends Pick<EtcdApiOptions, "slowCalls" | "rejected" | "renewTls"> {
  /** Logs one line. */
  readonly note?: (line: string) => void;
}

function renewalOf(
  { tls, tlsFiles }: EtcdApiSettings,
  note: (line: string) => void,
): Pick<EtcdApiOptions, "renewTls"> {
  if (!tls || !tlsFiles) return {};
  const read = async (): Promise<ClientTls> => {
    const { ca: clientCa, ...pair } = await readTls(tlsFiles, "");
    return { ...tls, ...pair, clientCa };
  };
  const paths = Object.values(tlsFiles);
  const renewed = new RenewedFiles({ paths, read, log: logOfLines(note) });
  return { renewTls: () => renewed.take() };
}

/**
 * Binds the addresses at once and serves clients once `ready` resolves. Rejects with a one-line CodedError if
 * an address can't be bound or a key can't be read.
 */
export function openEtcdApi(
  replica: Replica,
  settings: EtcdApiSettings,
  ready: Promise<void>,
  { note = () => {}, ...hooks }: EtcdApiHooks = {},
): Promise<EtcdApi> {
  const { txnOpsMax, requestBytesMax, learnersMax } = settings;
  return startEtcdApi({
    backend: replicaBackend(replica, { txnOpsMax, requestBytesMax, learnersMax }),
    listenUrls: settings.listenUrls,
    listenHttpUrls: settings.listenHttpUrls,
    listenMetricsUrls: settings.listenMetricsUrls,
    tls: settings.tls,
    ...renewalOf(settings, note),
    certificateNamesAreUsers: settings.certificateNamesAreUsers,
    tokens: {
      ttlSeconds: settings.tokenTtlSeconds,
      jwt: settings.jwt ? new JwtSigner(settings.jwt) : undefined,
    },
    bcryptCost: settings.bcryptCost,
    maxRequestBytes: requestBytesMax,
    maxConcurrentStreams: settings.concurrentStreamsMax,
    electionTimeoutMs: settings.electionMs,
    gateway: settings.gateway,
    httpAccess: settings.httpAccess,
    keepAliveIntervalMs: settings.keepAliveIntervalMs,
    keepAliveTimeoutMs: settings.keepAliveTimeoutMs,
    extensiveMetrics: settings.extensiveMetrics,
    features: settings.features,
    ready,
    ...hooks,
  });
}
