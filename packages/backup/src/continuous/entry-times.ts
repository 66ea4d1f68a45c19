/**
 * Decides the times that a segment records. The leader has those of its own term. For an earlier term it may
 * have received an entry after it was acknowledged, so it takes the earliest time that any member has: the
 * majority that elected it includes a member of the one that committed the entry.
 */
import { setTimeout as pause } from "node:timers/promises";
import { ControlClient, type PeerTls, type Replica } from "@quorate/replica";
import type { AppendTimes } from "./append-times.ts";
import type { LogEntry } from "./segment-codec.ts";

/** Asks a member for `AppendTimes.lookUp`. Members without a backup, or of older versions, reject it. */
export interface AppendTimesRequest {
  readonly op: "append-times";
  readonly first: number;
  readonly terms: readonly number[];
}

/** Where times come from. */
export interface TimeSources {
  readonly replica: Replica;
  readonly times: AppendTimes;
  readonly peerTls: () => PeerTls | undefined;
  /** In milliseconds: the entries that this member found in its log at the start were appended before. */
  readonly logWrittenAt: number;
}

/** Bound: how long a member that does not respond delays a segment. */
const PEER_WAIT_MS = 700;

async function askPeer(
  url: string,
  tls: PeerTls | undefined,
  request: AppendTimesRequest,
): Promise<number[]> {
  const client = await ControlClient.open(url, tls, PEER_WAIT_MS);
  try {
    return (await client.ask(request)) as number[];
  } finally {
    client.close();
  }
}

/** Microseconds for each of the consecutive entries; a negative number is only an upper bound. */
export async function entryTimes(sources: TimeSources, entries: readonly LogEntry[]): Promise<number[]> {
  const { replica, times: own, peerTls, logWrittenAt } = sources;
  const first = entries[0]!.index;
  const terms = entries.map(({ term }) => term);
  const times = own.lookUp(first, terms);
  if (terms[0]! < replica.store.appliedTerm) {
    const peers = (replica.state.membership.peers() ?? []).filter(({ id }) => id !== replica.id);
    const late = pause(PEER_WAIT_MS, [], { ref: false });
    const request: AppendTimesRequest = { op: "append-times", first, terms };
    const responses = peers.map(({ urls }) =>
      Promise.race([Promise.any(urls.map((url) => askPeer(url, peerTls(), request))).catch(() => []), late]),
    );
    for (const theirs of await Promise.all(responses)) {
      for (let at = 0; at < times.length; at++) {
        const time = theirs[at] ?? 0;
        if (time > 0 && (times[at] === 0 || time < times[at]!)) times[at] = time;
      }
    }
  }
  // An entry precedes all later ones, so a later one's time is a bound too.
  let bound = Math.ceil(logWrittenAt * 1000);
  for (let at = times.length - 1; at >= 0; at--) {
    if (times[at] === 0) times[at] = -bound;
    else bound = Math.min(bound, times[at]!);
  }
  return times;
}
