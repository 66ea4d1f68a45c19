/**
 * Entries of etcd's log as entries of ours, at the same places: a killed etcd has not applied its last ones,
 * and who goes on as its member commits and applies them as that would have.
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

/** What a member had better let etcd finish itself. */
export function cannotTakeOver(why: string): CodedError<"CANNOT_TAKE_OVER"> {
  const message =
    `${why}: start and stop that etcd once more, or save a snapshot of its cluster and make one of ours by ` +
    '"quorate snapshot restore"';
  return new CodedError("CANNOT_TAKE_OVER", message);
}

/**
 * The entries in our form; `hasAlarm`: whether an alarm stood before them. Throws CANNOT_TAKE_OVER for
 * changes of members, of users and of what a later etcd knows, and where etcd may have refused writes for an
 * alarm, which it does by other rules.
 */
export function carryEntries(entries: readonly EtcdEntry[], hasAlarm: boolean): readonly CarriedEntry[] {
  let isAlarmed = hasAlarm;
  return entries.map((entry) => {
    const command = commandOf(entry);
    if (command?.op === "alarm") isAlarmed = true;
    else if (command && isAlarmed) {
      throw cannotTakeOver(`an alarm stands, and etcd has not applied entry ${entry.index} of its log`);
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

/** Made by no member: nobody waits for the answer. */
function proposalOf(index: number, command: Command): Buffer {
  return Buffer.from(encodeProposals([{ origin: 0n, counter: index, command: encodeCommand(command) }]));
}
