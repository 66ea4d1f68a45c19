/** Applies log entries to a state that no member runs on: to recover a cluster, or to rebuild the state. */
import { type OrderedStore, Store } from "@quorate/mvcc";
import type { Entry, LogPoint, RecoveredLog } from "@quorate/raft";
import { decodeCommand } from "../codec/command-codec.ts";
import type { MemberAttributes } from "../members/member-attributes.ts";
import { MemberBook } from "../members/member-book.ts";
import { decodeProposal } from "../proposals/proposal-codec.ts";
import { BOOTSTRAP_POINT } from "./load-applied-state.ts";

/** Entries at or below the applied index change nothing; membership changes are skipped. */
export function replayEntries(store: Store, entries: readonly Entry[]): void {
  for (const entry of entries) if (entry.index > store.appliedIndex) replayEntry(store, entry);
}

/**
 * Fills an empty store from a log that begins where the cluster of `members` began, with its committed
 * entries up to the first membership change; raft applies the rest. Resolves with the last applied entry.
 */
export async function replayFromBootstrap(
  disk: OrderedStore,
  members: readonly MemberAttributes[],
  { entries, hardState }: RecoveredLog,
): Promise<LogPoint> {
  const store = await Store.open(disk, { clusterId: 0n, memberId: 0n });
  const membership = MemberBook.initial(members);
  store.skip(BOOTSTRAP_POINT);
  for (const entry of entries) {
    if (entry.index > hardState.commit || entry.type === "conf") break;
    replayEntry(store, entry, membership);
  }
  await disk.write(store.takeBatch([membership.takeWrite()!]).writes);
  return { index: store.appliedIndex, term: store.appliedTerm };
}

function replayEntry(store: Store, entry: Entry, membership?: MemberBook): void {
  const command =
    entry.type === "conf" || entry.data.length === 0
      ? undefined
      : decodeCommand(decodeProposal(entry.data).command);
  if (command?.op === "member-update") membership?.update(command.member);
  if (!command || command.op === "member-update") store.skip(entry);
  else store.apply(command, entry);
}
