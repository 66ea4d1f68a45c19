/** All that one member needs to run, checked and complete: what the flags of `quorate serve` come down to. */

import type { ServiceAccountIssuer } from "@quorate/auth";
import type { TokenKeyFiles } from "@quorate/cluster-pki/read-credentials";
import type { KeyPairFiles, NamedKeyPairFiles, TlsFiles } from "@quorate/cluster-pki/read-pem";
import type { ExternalEtcd } from "@quorate/store-server/external-etcd";
import type { FrontDoorSettings } from "./front-door-settings.ts";
import type { LogFormat } from "./member-log.ts";
import type { LoopSettings } from "./serve-api.ts";

/** Certificates towards kubelets. */
export interface KubeletFiles {
  /** What they are shown; absent: nothing. */
  readonly client?: KeyPairFiles;
  /** Who vouches for them; absent: they are not checked. */
  readonly caFile?: string;
}

/** The files of what the API server shows and trusts; they are read again while it runs. */
export interface CredentialFiles {
  readonly serving: KeyPairFiles;
  /** Further certificates of the API server; the first that fits a name is shown. */
  readonly namedServing: readonly NamedKeyPairFiles[];
  readonly clientAuthorityFile: string;
  /** Authority of the serving certificates, for pods; the clients' authority where absent. */
  readonly rootAuthorityFile?: string;
  /** Of the tokens of service accounts; absent: a program signs. */
  readonly tokenKeys?: TokenKeyFiles;
  /** What API servers behind this one are shown; absent: nothing. */
  readonly proxyClient?: KeyPairFiles;
  readonly kubelets: KubeletFiles;
}

/** One member's settings, grouped by who uses them. A group is handed on as one value. */
export interface MemberOptions {
  readonly name: string;
  readonly dataDirectory: string;
  /** The administrator's, where it was made. */
  readonly kubeconfigFile?: string;
  /** As the output asks where absent. */
  readonly logFormat?: LogFormat;
  /** What of the flags is allowed and better not done. */
  readonly warnings: readonly string[];
  /** All of the front door but what is read from `files`. */
  readonly door: Omit<FrontDoorSettings, "tls" | "serviceAccounts"> & { readonly keyPrefix: string };
  readonly loops: LoopSettings;
  readonly files: CredentialFiles;
  readonly tokenIssuer: ServiceAccountIssuer;
  /** An etcd of others, on which this member runs instead of on a replica of its own. */
  readonly externalStore?: ExternalEtcd;
  /** Processes that serve the API; 1: the member's own. */
  readonly apiWorkers: number;
  /** How long it serves on, unready, once it is asked to stop. */
  readonly shutdownDelayMs: number;
  readonly peers: {
    readonly initialCluster: string;
    readonly initialClusterState: "new" | "existing";
    readonly initialClusterToken: string;
    /** As a learner it asks to vote as soon as it has caught up. */
    readonly promoteWhenReady: boolean;
    readonly listenUrls: readonly string[];
    readonly advertiseUrls: readonly string[];
    /** Absent where the peer URLs are http. */
    readonly tls: TlsFiles | undefined;
    readonly heartbeatMs: number;
    readonly electionMs: number;
    /** Whether `electionMs` is only the most that the timeout gets: nobody has set it. */
    readonly isElectionMeasured?: boolean;
  };
  /** Where etcd's clients are served; absent: nowhere. */
  readonly etcdClients?: {
    readonly listenUrls: readonly string[];
    readonly advertiseUrls: readonly string[];
    readonly tls: TlsFiles;
    /** Whether a client needs a certificate of that authority. */
    readonly isCertificateRequired: boolean;
  };
  /** Applied entries between two trims of the log. */
  readonly snapshotCount: number;
  /** Absent: the store's default. */
  readonly quotaBytes?: number;
}
