/** The configuration of one member. */
import type { TlsFiles } from "@quorate/cluster-pki/read-pem";
import type { AutoCompaction, PeerTls } from "@quorate/replica";

/** Plain data, so that it can be handed to a worker thread. Names and meanings are those of etcd's flags. */
export interface ReplicaSettings {
  readonly dataDir: string;
  /** Where the log lies, or that of the etcd whose data is taken over; absent: in the data directory. */
  readonly walDir?: string;
  readonly name: string;
  /** `name=https://host:port,...`; this member is among them. */
  readonly initialCluster: string;
  /** `new` makes a cluster of the initial members; `existing` joins one that has this member added. */
  readonly initialClusterState?: "new" | "existing";
  readonly initialClusterToken?: string;
  /** Where to listen; absent: the member's own URLs in `initialCluster`. */
  readonly listenPeerUrls?: readonly string[];
  /** Under which the others reach it; absent: as in `initialCluster`. */
  readonly advertisePeerUrls?: readonly string[];
  /** What clients are told. */
  readonly advertiseClientUrls?: readonly string[];
  /** PEM files of the members' mutual TLS; absent: plain `http://` peers. */
  readonly peerTls?: TlsFiles;
  /** The same, read already, with all that etcd's flags can say. */
  readonly peerCertificates?: PeerTls;
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
  readonly requestTimeoutMs?: number;
  /** The log is trimmed after every so many entries. */
  readonly snapshotCount?: number;
  /** Entries kept behind a trim. */
  readonly catchUpEntries?: number;
  /** 0 or absent: the default of 2 GiB. */
  readonly quotaBytes?: number;
  /** Whether etcd's clients read from it; the API server has a cache of its own. */
  readonly cachesRecords?: boolean;
  /** Time between two notices of progress to watches that ask for them. */
  readonly progressNotifyMs?: number;
  /** Refuse changes of the members that would endanger the majority: true where absent. */
  readonly strictReconfigCheck?: boolean;
  /** How long a member must have been connected to count for such a change. */
  readonly healthIntervalMs?: number;
  /** The feature gate FastLeaseKeepAlive; on where absent. */
  readonly fastLeaseRenewal?: boolean;
  /** Compact by itself; absent: never. */
  readonly autoCompaction?: AutoCompaction;
  /** How often the leader compares the members' data; 0 or absent: never. */
  readonly corruptCheckMs?: number;
  /** Compare this member's data with the others' before it serves. */
  readonly initialCorruptCheck?: boolean;
  /** The other members are gone for good: this one goes on alone with what it has. */
  readonly forceNewCluster?: boolean;
  /** How long a member with a damaged state waits for another one to send it theirs; absent: 30 s. */
  readonly rebuildWaitMs?: number;
  /** A learner asks to be promoted as soon as it has caught up. */
  readonly promoteWhenReady?: boolean;
}
