/**
 * Rebuilds a damaged applied state before the member starts: from its own log if that reaches back to the
 * cluster's bootstrap, else from the leader or the member with the highest applied index. See docs/adr/0036.
 *
 * Safety: log and vote are untouched, so the member forgets nothing that it acknowledged. The new state is at
 * a committed entry at or after the start of the log; a log without this entry is reset as after any
 * snapshot. The damaged state is kept until the new one is verified and durable.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Clock, CodedError, hasCode, messageOf, SystemClock, sleepOn } from "@quorate/base";
import { REPLACE_MEMBER } from "@quorate/disk";
import { type OrderedStore, readMarks, readMetaRecords, type StatePoint } from "@quorate/mvcc";
import {
  BOOTSTRAP_POINT,
  ControlClient,
  clusterIdOf,
  decodeState,
  type HostNetwork,
  type LoadedState,
  loadAppliedState,
  type MemberAttributes,
  peerUrlsInLog,
  type ReplicaStatus,
  replayFromBootstrap,
} from "@quorate/replica";
import type { StateOptions } from "./state-options.ts";
import { receiveState } from "./state-transfer.ts";

/** `StateOptions`, with ports for the data directory, clock and network. */
export interface RebuildOptions<State> extends Omit<StateOptions, "directory" | "log"> {
  readonly directory: {
    readonly path: string;
    /** Switches to a new state once `fill` has written it. */
    rebuildState(fill: (store: OrderedStore) => Promise<StatePoint>): Promise<State>;
  };
  /** Like `network`, defaults to the real one. */
  readonly clock?: Clock;
  readonly network?: HostNetwork;
}

interface Rebuilt<State> {
  readonly state: State;
  readonly loaded: LoadedState;
}

/** Bound: how long to wait for the other members, which may be starting at the same time. */
const WAIT_MS = 30_000;
const RETRY_MS = 500;
/** Bound: the timeout of a status request. */
const STATUS_MS = 2_000;
/** Bound: the idle timeout of a transfer. The sender first verifies its files, at 2 to 3 s per gigabyte. */
const TRANSFER_SILENCE_MS = 300_000;

/** `problem` describes the damage. Rejects with a CodedError that names it and the fix. */
export async function rebuildState<State>(
  options: RebuildOptions<State>,
  problem: string,
): Promise<Rebuilt<State>> {
  const { note, recovered, clock = new SystemClock() } = options;
  const first = firstMembersOf(options);
  if (reachesBootstrap(options, first)) {
    note(`${problem}; rebuilding the state from this member's log`);
    return filled(options, "this member's log", (disk) => replayFromBootstrap(disk, first, recovered));
  }
  const urls = peerUrlsOf(options, first);
  if (urls.length === 0) throw new CodedError("STATE_DAMAGED", `${problem}; ${REPLACE_MEMBER}`);
  note(`${problem}; rebuilding the state from the leader or another member: ${urls.join(", ")}`);
  const failures = new Map<string, unknown>();
  const pause = () => sleepOn(clock, RETRY_MS);
  for (const end = clock.now() + (options.waitMs ?? WAIT_MS); ; await pause()) {
    const rebuilt = await fromPeers(options, urls, failures);
    if (rebuilt) return rebuilt;
    const errors = [...failures.values()];
    const isFinal =
      errors.some((error) => hasCode(error, "MEMBER_REMOVED", "DIRECTORY_REPLACED")) ||
      errors.every((error) => hasCode(error, "UNKNOWN_REQUEST"));
    if (!isFinal && clock.now() < end && !options.signal?.aborted) continue;
    const reasons = [...failures].map(([url, error]) => reasonOf(url, error)).join(", ");
    const wayOut = isFinal
      ? REPLACE_MEMBER
      : `start the other members and then this one again, or ${REPLACE_MEMBER}`;
    throw new CodedError(
      "STATE_DAMAGED",
      `${problem}, and no other member has sent its state (${reasons}); ${wayOut}`,
    );
  }
}

function reasonOf(url: string, error: unknown): string {
  if (hasCode(error, "UNKNOWN_REQUEST")) return `${url}: its version of quorate can't`;
  const reason = String((hasCode(error) && error.details.problem) || messageOf(error));
  return reason.startsWith(url) ? reason : `${url}: ${reason}`;
}

/** Compat: --initial-cluster is ignored once the member has data, so it need not be valid. */
function firstMembersOf(options: RebuildOptions<unknown>): readonly MemberAttributes[] {
  try {
    return options.firstMembers();
  } catch {
    return [];
  }
}

/**
 * Safety: a restored cluster and one migrated from etcd begin at the same entry, but not empty. A restored
 * cluster's ID differs from the one derived from its flags.
 */
function reachesBootstrap(
  { recovered, identity, directory }: RebuildOptions<unknown>,
  first: readonly MemberAttributes[],
): boolean {
  const ids = first.map(({ id }) => id);
  return (
    recovered.start.index === BOOTSTRAP_POINT.index &&
    ids.includes(identity.id) &&
    clusterIdOf(ids) === identity.clusterId &&
    !["taken-over.json", "member"].some((name) => existsSync(join(directory.path, name)))
  );
}

/** A directory of an earlier version has no peers.json: fall back to the flags and the log. */
function peerUrlsOf(
  { knownPeerUrls, recovered, ownUrls }: RebuildOptions<unknown>,
  first: readonly MemberAttributes[],
): readonly string[] {
  const urls = knownPeerUrls ?? [
    ...first.flatMap((one) => one.peerUrls),
    ...peerUrlsInLog(recovered.entries),
  ];
  return [...new Set(urls)].filter((url) => !ownUrls.includes(url));
}

/** Tries each member once, and records why it failed. */
async function fromPeers<State>(
  options: RebuildOptions<State>,
  urls: readonly string[],
  failures: Map<string, unknown>,
): Promise<Rebuilt<State> | undefined> {
  const asked = await Promise.all(
    urls.map((url) =>
      connected(url, options, STATUS_MS, (client) => client.ask({ op: "status" })).then(
        (status) => [{ url, status: status as ReplicaStatus }],
        (error: unknown) => {
          failures.set(url, error);
          return [];
        },
      ),
    ),
  );
  const rank = ({ role, appliedIndex }: ReplicaStatus): number =>
    role === "leader" ? Number.MAX_SAFE_INTEGER : appliedIndex;
  const request = { op: "state", ...options.identity, fromIndex: options.recovered.start.index } as const;
  for (const { url, status } of asked.flat().sort((a, b) => rank(b.status) - rank(a.status))) {
    const source = `${status.role === "leader" ? "the leader" : "member"} ${status.id.toString(16)}`;
    try {
      return await filled(options, source, async (disk) => {
        await connected(url, options, TRANSFER_SILENCE_MS, (client) =>
          decodeState(receiveState(client, request), disk),
        );
        return appliedPointOf(disk);
      });
    } catch (error) {
      if (hasCode(error, "DISK_FULL", "DIRECTORY_NOT_WRITABLE")) throw error;
      failures.set(url, error);
    }
  }
  return undefined;
}

async function connected<Result>(
  url: string,
  { tls, network }: RebuildOptions<unknown>,
  silenceMs: number,
  use: (client: ControlClient) => Promise<Result>,
): Promise<Result> {
  const client = await ControlClient.open(url, tls, silenceMs, network);
  return use(client).finally(() => client.close());
}

async function appliedPointOf(disk: OrderedStore): Promise<StatePoint> {
  const { appliedIndex: index, appliedTerm: term } = readMarks(await readMetaRecords(disk));
  return { index, term };
}

async function filled<State>(
  { directory, recovered, storeOptions, note }: RebuildOptions<State>,
  source: string,
  fill: (disk: OrderedStore) => Promise<StatePoint>,
): Promise<Rebuilt<State>> {
  let loaded: LoadedState | undefined;
  const state = await directory.rebuildState(async (store) => {
    const installedAt = await fill(store);
    loaded = await loadAppliedState({ recovered, state: { store, installedAt } }, storeOptions);
    return installedAt;
  });
  const { appliedIndex, revision } = loaded!.store;
  note(`the damaged state was rebuilt from ${source}, at index ${appliedIndex} and revision ${revision}`);
  return { state, loaded: loaded! };
}
