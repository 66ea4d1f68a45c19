/** Connects to an external etcd as configured by flags. Its certificates are validated before connecting. */
import { CodedError, hasCode } from "@quorate/base";
import { readCaBundle, readKeyPair } from "@quorate/cluster-pki/read-credentials";
import { type EtcdTls, openEtcdKv } from "@quorate/etcd-api";
import type { Kv } from "@quorate/mvcc";

/** The endpoints and certificates of an etcd. */
export interface ExternalEtcd {
  readonly servers: readonly string[];
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

/** The names of the flags that set them, for error messages. */
export interface ExternalEtcdFlags {
  readonly servers: string;
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

/** kube-apiserver's names. */
export const ETCD_FLAGS: ExternalEtcdFlags = {
  servers: "--etcd-servers",
  ca: "--etcd-cafile",
  certificate: "--etcd-certfile",
  key: "--etcd-keyfile",
};

/** etcdctl's names. */
export const ENDPOINT_FLAGS: ExternalEtcdFlags = {
  servers: "--endpoints",
  ca: "--cacert",
  certificate: "--cert",
  key: "--key",
};

/** Client options. */
export interface ExternalEtcdOptions {
  readonly note?: (line: string) => void;
  /** A key that the client certificate may read; it need not exist. */
  readonly barrierKey?: string;
  /** A key that may be written to determine watch progress. */
  readonly progressKey?: string;
  /** Called if the store turns out to be restored or emptied; the client is closed then. */
  readonly replaced?: (reason: Error) => void;
}

/**
 * Opens a client. Rejects with CERTIFICATE_INVALID or BAD_ENDPOINT naming flag and fix; connects only at the
 * first call. Rotated certificates are used for the next connection.
 */
export async function openExternalEtcd(
  etcd: ExternalEtcd,
  flags: ExternalEtcdFlags,
  options: ExternalEtcdOptions = {},
): Promise<Kv> {
  const isSecure = [etcd.caFile, etcd.certFile, etcd.keyFile].some((file) => file !== undefined);
  const readTls = () => tlsOf(etcd, flags);
  if (isSecure) await readTls();
  try {
    return openEtcdKv({ endpoints: etcd.servers, tls: isSecure ? readTls : undefined, ...options });
  } catch (error) {
    if (!hasCode(error, "BAD_ENDPOINT")) throw error;
    throw new CodedError("BAD_ENDPOINT", `${flags.servers}: ${error.message}`);
  }
}

async function tlsOf(etcd: ExternalEtcd, flags: ExternalEtcdFlags): Promise<EtcdTls> {
  const { caFile, certFile, keyFile } = etcd;
  const ca = caFile === undefined ? undefined : await readCaBundle(caFile, flags.ca);
  const pair =
    certFile === undefined || keyFile === undefined
      ? undefined
      : await readKeyPair({ certFile, keyFile }, [flags.certificate, flags.key]);
  return {
    ca: ca ? Buffer.from(ca) : undefined,
    cert: pair && Buffer.from(pair.cert),
    key: pair && Buffer.from(pair.key),
  };
}
