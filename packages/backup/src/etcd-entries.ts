/**
 * Converts entries of etcd's Raft log to ours, at the same indexes. A killed etcd has not applied its last
 * entries; the member that replaces it commits and applies them as etcd would have.
 */
import { CodedError, messageOf } from "@quorate/base";
import { raftRequest } from "@quorate/etcd-api";
import type { Command } from "@quorate/mvcc";
import { encodeCommand, encodeProposals } from "@quorate/replica";
import type { EtcdEntry } from "./etcd-log.ts";

/** An entry of our log. */
export interface CarriedEntry {
  readonly index: number;
  readonly term: number;
  readonly type: "normal";
  readonly data: Uint8Array;
}

const REQUEST = 0;
const NOTHING = Buffer.alloc(0);

/** The error for entries that etcd must apply itself before the migration. */
export function cannotTakeOver(why: string): CodedError<"CANNOT_TAKE_OVER"> {
  const message =
    `${why}: start and stop that etcd once more, or save a snapshot of its cluster and make one of ours by ` +
    '"quorate snapshot restore"';
  return new CodedError("CANNOT_TAKE_OVER", message);
}

/**
 * The converted entries; `hasAlarm`: whether an alarm was active before them. Throws CANNOT_TAKE_OVER for
 * membership changes, auth changes and requests of a later etcd, and where an alarm may have made etcd reject
 * writes, since its rules for that differ.
 */
export function carryEntries(entries: readonly EtcdEntry[], hasAlarm: boolean): readonly CarriedEntry[] {
  let isAlarmed = hasAlarm;
  return entries.map((entry) => {
    const command = commandOf(entry);
    if (command?.op === "alarm") isAlarmed = true;
    else if (command && isAlarmed) {
      throw cannotTakeOver(`an alarm is active, and etcd has not applied entry ${entry.index} of its log`);
    }
    const { index, term } = entry;
    return { index, term, type: "normal", data: command ? proposalOf(index, command) : NOTHING };
  });
}

function commandOf({ index, type, data }: EtcdEntry): Command | undefined {
  if (type !== REQUEST) throw cannotTakeOver(`entry ${index} of etcd's log changes the members`);
  try {
    return raftRequest(data);
  } catch (error) {
    throw cannotTakeOver(`entry ${index} of etcd's log can't be carried over (${messageOf(error)})`);
  }
}

/** Proposed by no member: nobody waits for the response. */
function proposalOf(index: number, command: Command): Buffer {
  return Buffer.from(encodeProposals([{ origin: 0n, counter: index, command: encodeCommand(command) }]));
}
