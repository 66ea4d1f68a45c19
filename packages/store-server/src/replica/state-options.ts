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
  /** Those of --initial-cluster, with the ids of a new cluster. */
  readonly firstMembers: () => readonly MemberAttributes[];
  /** Of the other members, where they are known without the state. */
  readonly knownPeerUrls: readonly string[] | undefined;
  readonly ownUrls: readonly string[];
  readonly tls: PeerTls | undefined;
  /** How long the other members are waited for; absent: 30 s. */
  readonly waitMs?: number;
  /** Ends that wait. */
  readonly signal?: AbortSignal;
  readonly note: (line: string) => void;
}
