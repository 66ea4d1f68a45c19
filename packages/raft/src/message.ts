/**
 * Raft's data types: log entries, configurations, messages between members, and `Ready`, the work that a
 * driver executes. They are plain data, so that a transport may encode them as it likes.
 *
 * Asynchronous storage writes are the only mode: whatever must be on stable storage before others may rely on
 * it leaves in `Ready` together with the messages (`afterPersist`) that promise it, and those are delivered
 * only after the write is durable. Ongaro's dissertation, chapters 3, 4, 6 and 9; the shape follows
 * etcd-io/raft.
 */

/** A member of a cluster: a non-zero unsigned 64-bit number. 0n means "none". */
export type MemberId = bigint;

/** No member. */
export const NO_MEMBER: MemberId = 0n;

/** `normal` carries a proposal (empty at the start of a term), `conf` an encoded configuration change. */
export type EntryType = "normal" | "conf";

/** One position of the log. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/** What a member must remember over a crash besides its log. */
export interface HardState {
  readonly term: number;
  readonly vote: MemberId;
  readonly commit: number;
}

/** The voters and learners. While `votersOutgoing` is not empty the configuration is joint (section 6). */
export interface ConfState {
  readonly voters: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  readonly learners: readonly MemberId[];
  /** Voters of the outgoing half that become learners when the joint configuration is left. */
  readonly learnersNext: readonly MemberId[];
  /** Whether the joint configuration is left by itself as soon as it is committed. */
  readonly autoLeave: boolean;
}

/**
 * A snapshot's last included entry and configuration. The state itself is the driver's business: raft never
 * sees its bytes.
 */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly conf: ConfState;
}

/** What one step of a change does with its member. */
export type ConfChangeType = "add-voter" | "add-learner" | "remove";

/**
 * One change of configuration: several steps at once go through joint consensus. A change without steps
 * leaves a joint configuration. `context` belongs to the driver (the member's name and addresses).
 */
export interface ConfChange {
  readonly steps: readonly { readonly type: ConfChangeType; readonly member: MemberId }[];
  readonly context: Uint8Array;
}

/** The messages between members, and from a member to itself. */
export type MessageType =
  | "app" // entries, or an empty one as a probe; carries prev index/term and commit
  | "app-resp"
  | "heartbeat" // carries commit and a read-index context
  | "heartbeat-resp"
  | "vote"
  | "vote-resp"
  | "pre-vote"
  | "pre-vote-resp"
  | "snap" // `snapshot` says which state the driver sends along
  | "prop" // proposals forwarded to the leader
  | "read-index"
  | "read-index-resp"
  | "transfer-leader" // asks the leader to hand over to `from`
  | "timeout-now"
  | "storage-append-resp"; // from the member to itself, after its own log write is durable

/** One message. Fields that a type does not use are undefined. */
export interface Message {
  readonly type: MessageType;
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: number;
  /**
   * `app`: index of the entry before `entries`; `app-resp`: last index that matches (or the rejected one);
   * votes: last index.
   */
  readonly index?: number;
  /** Term of the entry at `index`. `read-index`: the term in which its original sender requested it. */
  readonly logTerm?: number;
  /** An `app` without a list only updates the commit index, and gets a response only if it is rejected. */
  readonly entries?: readonly Entry[];
  readonly commit?: number;
  /** `heartbeat-resp`: the follower lacks the entry at the heartbeat's `commit`. */
  readonly reject?: boolean;
  /** With `reject`: where the leader should look next. */
  readonly rejectHint?: number;
  readonly snapshot?: SnapshotMeta;
  /**
   * `read-index` and its response: the request's own number. `heartbeat` and its response: the round of reads
   * that the response confirms, if there is one.
   */
  readonly context?: bigint;
  /** `vote`: this is a leadership transfer, so the leader lease must not block the vote. */
  readonly force?: boolean;
}

/** What a member is in its term. */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

/** Volatile state that a driver exposes and need not persist. */
export interface SoftState {
  readonly role: Role;
  /** 0n if none is known. */
  readonly leader: MemberId;
}

/** A follower no longer has entries that it had acknowledged: its log was replaced by an older one. */
export interface LostEntries {
  readonly member: MemberId;
  readonly acknowledgedIndex: number;
}

/** A read may be served once the state machine has applied `index`. */
export interface ReadState {
  readonly index: number;
  readonly context: bigint;
}

/**
 * Work for the driver, in this order: send `messages`; write `entries`, `hardState` and `snapshot` to stable
 * storage (batches in the order they were taken); after that deliver `afterPersist`, stepping those addressed
 * to the member itself back into raft; apply `committed` in order, then call `applied`. Writing and applying
 * may overlap with later Readies, but keep their order.
 */
export interface Ready {
  /** Set only when it changed. */
  readonly softState?: SoftState;
  /** Set only when it changed. */
  readonly hardState?: HardState;
  /** To append; an existing index replaces that entry and all later ones. */
  readonly entries: readonly Entry[];
  /** A snapshot to install before anything after it: replaces the whole log and the state machine. */
  readonly snapshot?: SnapshotMeta;
  readonly messages: readonly Message[];
  readonly afterPersist: readonly Message[];
  readonly committed: readonly Entry[];
  readonly readStates: readonly ReadState[];
  /** False if only `hardState.commit` moved: the write may then wait for the next one. */
  readonly mustSync: boolean;
}
