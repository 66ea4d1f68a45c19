/** The inputs for opening or rebuilding a member's applied state. */
import type { DataDirectory, WriteAheadLog } from "@quorate/disk";
import type { StoreOptions } from "@quorate/mvcc";
import type { FoundData, MemberAttributes, PeerTls } from "@quorate/replica";
import type { MemberIdentity } from "./member-identity.ts";

/** The member that starts. */
export interface StateOptions extends Omit<FoundData, "state"> {
  readonly directory: DataDirectory;
  readonly identity: MemberIdentity;
  readonly log: WriteAheadLog;
  readonly storeOptions: StoreOptions;
  /** The members of --initial-cluster, with their IDs in a new cluster. */
  readonly firstMembers: () => readonly MemberAttributes[];
  /** The other members' peer URLs, if known without the state. */
  readonly knownPeerUrls: readonly string[] | undefined;
  readonly ownUrls: readonly string[];
  readonly tls: PeerTls | undefined;
  /** How long to wait for the other members; default: 30 s. */
  readonly waitMs?: number;
  /** Ends that wait. */
  readonly signal?: AbortSignal;
  readonly note: (line: string) => void;
}
