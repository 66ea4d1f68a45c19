/** The validated and defaulted options of one member, derived from the flags of `quorate serve`. */

import type { ServiceAccountIssuer } from "@quorate/auth";
import type { BackupSettings } from "@quorate/backup/backup-settings";
import type { TokenKeyFiles } from "@quorate/cluster-pki/read-credentials";
import type { KeyPairFiles, NamedKeyPairFiles, TlsFiles } from "@quorate/cluster-pki/read-pem";
import type { ExternalEtcd } from "@quorate/store-server/external-etcd";
import type { ApiServerSettings } from "./api-server-settings.ts";
import type { LogFormat } from "./member-log.ts";
import type { ControllerSettings } from "./serve-api.ts";

/** TLS files for connections to kubelets. */
export interface KubeletFiles {
  /** The client certificate; absent: none. */
  readonly client?: KeyPairFiles;
  /** The CA bundle; absent: kubelets are not verified. */
  readonly caFile?: string;
}

/** The API server's certificate, key and CA files; they are reloaded while it runs. */
export interface CredentialFiles {
  readonly serving: KeyPairFiles;
  /** SNI certificates; the first that matches the server name is used. */
  readonly namedServing: readonly NamedKeyPairFiles[];
  readonly clientCaFile: string;
  /** CA of the serving certificates, for pods; the clients' CA where absent. */
  readonly rootCaFile?: string;
  /** Service account key files; absent: an external signer is used. */
  readonly tokenKeys?: TokenKeyFiles;
  /** The client certificate for aggregated API servers; absent: none. */
  readonly proxyClient?: KeyPairFiles;
  readonly kubelets: KubeletFiles;
}

/** A store of --etcd-servers-overrides and what it holds. */
export interface OverriddenResources {
  readonly servers: readonly string[];
  /** As `group/resource`. */
  readonly resources: readonly string[];
  /** The `ResourceTable.keyPrefix` of each. */
  readonly keyPrefixes: readonly string[];
}

/** One member's settings, grouped by who uses them. A group is handed on as one value. */
export interface MemberOptions {
  readonly name: string;
  readonly dataDirectory: string;
  /** The admin kubeconfig, if one was generated. */
  readonly kubeconfigFile?: string;
  /** Absent: text on a terminal, else JSON. */
  readonly logFormat?: LogFormat;
  /** Warnings about discouraged flags. */
  readonly warnings: readonly string[];
  /** All of the API server but what is read from `files`. */
  readonly apiServer: Omit<ApiServerSettings, "tls" | "serviceAccounts"> & { readonly keyPrefix: string };
  readonly controllers: ControllerSettings;
  readonly files: CredentialFiles;
  readonly tokenIssuer: ServiceAccountIssuer;
  /** An external etcd, used instead of a built-in replica. */
  readonly externalStore?: ExternalEtcd;
  /** Absent: all resources are in the main store. */
  readonly storeOverrides?: readonly (OverriddenResources & ExternalEtcd)[];
  /** Processes that serve the API; 1: the member's own. */
  readonly apiWorkers: number;
  /** A Unix socket for profiling; absent: none. */
  readonly debugSocketPath?: string;
  /** How long it keeps serving, unready, after a shutdown signal. */
  readonly shutdownDelayMs: number;
  readonly peers: {
    readonly initialCluster: string;
    readonly initialClusterState: "new" | "existing";
    readonly initialClusterToken: string;
    /** As a learner, it requests its promotion once it has caught up. */
    readonly promoteWhenReady: boolean;
    readonly listenUrls: readonly string[];
    readonly advertiseUrls: readonly string[];
    /** See PkiSettings. */
    readonly reachableUrl?: string;
    /** See PkiSettings. */
    readonly requiredFlags?: readonly string[];
    /** Absent where the peer URLs are http. */
    readonly tls: TlsFiles | undefined;
    readonly heartbeatMs: number;
    readonly electionMs: number;
    /** Whether the timeout is adaptive, with `electionMs` as its maximum: true unless the flag was given. */
    readonly isElectionMeasured?: boolean;
  };
  /** Where etcd's clients are served; absent: nowhere. */
  readonly etcdClients?: {
    readonly listenUrls: readonly string[];
    readonly advertiseUrls: readonly string[];
    readonly tls: TlsFiles;
    /** Whether a client needs a certificate of that CA. */
    readonly isCertificateRequired: boolean;
  };
  /** Applied entries between Raft log truncations. */
  readonly snapshotCount: number;
  /** Absent: 8 GiB. */
  readonly quotaBytes?: number;
  /** Continuous backup; absent: off. */
  readonly backup?: BackupSettings;
}
