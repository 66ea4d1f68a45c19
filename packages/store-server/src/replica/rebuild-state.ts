/**
 * Rebuilds a damaged applied state before the member starts: from its own log where that reaches back to the
 * beginning of the cluster, else from the leader or the member that has applied most. See docs/adr/0036.
 *
 * Safety: log and vote are not touched, so the member forgets nothing that it acknowledged. The new state
 * stands at a committed entry at or behind the start of the log; a log that does not have this entry is reset
 * as after any snapshot. The damaged state stays until the new one has passed its checks and is durable.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Clock, CodedError, hasCode, messageOf, SystemClock } from "@quorate/base";
import { REPLACE_MEMBER } from "@quorate/disk";
import { metaNameOf, type OrderedStore, readMarks, STATE_RANGES, type StatePoint } from "@quorate/mvcc";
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

/** The member that starts, with ports in the place of its data directory, clock and network. */
export interface RebuildOptions<State> extends Omit<StateOptions, "directory" | "log"> {
  readonly directory: {
    readonly path: string;
    /** Makes a new state the one in use, once `fill` has written it. */
    rebuildState(fill: (store: OrderedStore) => Promise<StatePoint>): Promise<State>;
  };
  /** Absent: the process's own, as the network. */
  readonly clock?: Clock;
  readonly network?: HostNetwork;
}

interface Rebuilt<State> {
  readonly state: State;
  readonly loaded: LoadedState;
}

/** Bound: how long the others are waited for, as when all members are started at the same time. */
const WAIT_MS = 30_000;
const RETRY_MS = 500;
/** Bound: silence of a member that is asked for its status. */
const STATUS_MS = 2_000;
/** Bound: silence of one that sends; it checks its own files first, at two or three seconds a gigabyte. */
const TRANSFER_SILENCE_MS = 300_000;

/** `problem` says what is damaged. Rejects with a CodedError that names it and the way out. */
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
  const pause = () => new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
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

/** Compat: --initial-cluster counts for nothing once the data is there, so it need not be valid. */
function firstMembersOf(options: RebuildOptions<unknown>): readonly MemberAttributes[] {
  try {
    return options.firstMembers();
  } catch {
    return [];
  }
}

/**
 * Safety: a restored cluster, and one taken over from etcd, begin at the same entry but not empty. The id of
 * the first is not that which its flags give.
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

/** A directory of an earlier version has no file of them: its flags and its log have to do. */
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

/** Tries each member once, and notes why it failed. */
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
  const meta = new Map<string, Uint8Array>();
  for await (const page of disk.pages(STATE_RANGES.meta)) {
    for (const [key, value] of page) meta.set(metaNameOf(key), value);
  }
  const { appliedIndex: index, appliedTerm: term } = readMarks(meta);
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
