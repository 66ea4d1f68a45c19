/** The configuration of one member. */
import type { BackupSettings } from "@quorate/backup/backup-settings";
import type { TlsFiles } from "@quorate/cluster-pki/read-pem";
import type { AutoCompaction, PeerTls } from "@quorate/replica";

/** Plain data, so that it can be handed to a worker thread. Names and meanings are those of etcd's flags. */
export interface ReplicaSettings {
  readonly dataDir: string;
  /** The WAL directory, ours or that of the etcd being migrated; default: inside the data directory. */
  readonly walDir?: string;
  readonly name: string;
  /** `name=https://host:port,...`; this member is among them. */
  readonly initialCluster: string;
  /** `new` bootstraps a cluster of the initial members; `existing` joins one that has added this member. */
  readonly initialClusterState?: "new" | "existing";
  readonly initialClusterToken?: string;
  /** Where to listen; absent: the member's own URLs in `initialCluster`. */
  readonly listenPeerUrls?: readonly string[];
  /** The peer URLs advertised to the other members; default: as in `initialCluster`. */
  readonly advertisePeerUrls?: readonly string[];
  /** The URLs advertised to clients. */
  readonly advertiseClientUrls?: readonly string[];
  /** PEM files for peer mTLS; absent: plain `http://` peers. */
  readonly peerTls?: TlsFiles;
  /** The same, already loaded, with all of etcd's peer TLS options. */
  readonly peerCertificates?: PeerTls;
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
  readonly requestTimeoutMs?: number;
  /** Entries between two log compactions. */
  readonly snapshotCount?: number;
  /** Entries retained after a log compaction, for slow followers. */
  readonly catchUpEntries?: number;
  /** 0 or absent: the default of 2 GiB. */
  readonly quotaBytes?: number;
  /** Enables the read cache for etcd clients; the API server has its own watch cache. */
  readonly cachesRecords?: boolean;
  /** The interval of watch progress notifications. */
  readonly progressNotifyMs?: number;
  /** Reject membership changes that would endanger the quorum; default: true. */
  readonly strictReconfigCheck?: boolean;
  /** How long a member must have been connected to count for such a change. */
  readonly healthIntervalMs?: number;
  /** The feature gate FastLeaseKeepAlive; on if absent. */
  readonly fastLeaseRenewal?: boolean;
  /** Continuous backup; absent: off. */
  readonly backup?: BackupSettings;
  /** Auto-compaction; absent: off. */
  readonly autoCompaction?: AutoCompaction;
  /** The interval of the leader's corruption check; 0 or absent: off. */
  readonly corruptCheckMs?: number;
  /** Run a corruption check against the other members before serving. */
  readonly initialCorruptCheck?: boolean;
  /** The other members are permanently lost: continue as a single-member cluster with the local data. */
  readonly forceNewCluster?: boolean;
  /** How long a member with a damaged state waits for a state transfer; default: 30 s. */
  readonly rebuildWaitMs?: number;
  /** A learner requests its promotion as soon as it has caught up. */
  readonly promoteWhenReady?: boolean;
  /** It votes, but does not stay the leader. */
  readonly isArbiter?: boolean;
  /** Serve invitations, joins and CA rotations; absent: the certificates are the operator's own. */
  readonly pki?: PkiSettings;
}

/** A member with generated certificates. */
export interface PkiSettings {
  readonly folder: string;
  /**
   * Only for a member with the default peer URL, on loopback: the URL to which an invitation moves it. Such a
   * member also listens wherever the membership puts it.
   */
  readonly reachableUrl?: string;
  /** The flags, like `--encryption-provider-config`, that a joining member must be given too. */
  readonly requiredFlags: readonly string[];
}
