/**
 * `--join`: turns a token into the keys and flags of a member of an existing cluster. `join.json` in the data
 * directory holds the claim before the token is sent, and the flags once all keys are on disk; later starts
 * take them from there. This file loads nothing of the API server.
 */
import { isIP, isIPv6 } from "node:net";
import { join, resolve } from "node:path";
import { CodedError } from "@quorate/base";
import { readIfPresent } from "@quorate/cluster-pki/certificate-store";
import { writeSharedKeys } from "@quorate/cluster-pki/pki-folder";
import { isFile } from "@quorate/host/is-file";
import { LockedWriter } from "@quorate/host/locked-writer";
import { checkPortFree } from "@quorate/host/port-probe";
import { propertyOf } from "./flag-rows.ts";
import type { ServeFlags } from "./serve-flags.ts";

const SAVED_FLAGS = ["name", "listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster"];
/** They contradict a join. */
const EXCLUDED_FLAGS = ["--initial-cluster", "--peer-cert-file", "--etcd-servers"];
/** The default peer port. */
export const PEER_PORT = 2380;

type SavedFlags = Pick<ServeFlags, "name" | "listenPeerUrls" | "initialAdvertisePeerUrls" | "initialCluster">;
type Flags = SavedFlags & Pick<ServeFlags, "dataDir" | "join" | "joinToken" | "arbiter">;

interface JoinFile {
  readonly claim?: string;
  readonly flags?: SavedFlags;
  readonly isArbiter?: boolean;
}

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** The host of a URL, without brackets. */
export function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^\[|\]$/g, "");
}

/** Whether it stands for all addresses of the machine. */
export function isWildcard(address: string): boolean {
  return address === "0.0.0.0" || address === "::";
}

/** An https URL; an IPv6 address gets brackets. */
export function httpsUrl(host: string, port: number): string {
  return `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

function portOf(url: string): number {
  return Number(new URL(url).port || 443);
}

/** By default the peer port is on the address from which this machine reaches the cluster. */
async function peerUrlsOf(
  flags: Flags & Partial<ServeFlags>,
  given: readonly string[],
  localAddress: string,
) {
  const { bindAddress = "0.0.0.0" } = flags;
  const address = isWildcard(bindAddress) ? localAddress : bindAddress;
  const isGiven = given.includes("--listen-peer-urls");
  const listenPeerUrls = isGiven ? flags.listenPeerUrls : [httpsUrl(address, PEER_PORT)];
  const initialAdvertisePeerUrls =
    flags.initialAdvertisePeerUrls ??
    listenPeerUrls.map((url) => (isWildcard(hostOf(url)) ? httpsUrl(address, portOf(url)) : url));
  const plain = [...listenPeerUrls, ...initialAdvertisePeerUrls].find((url) => !url.startsWith("https:"));
  if (plain) fail(`--join needs https peer URLs, not ${plain}`);
  for (const url of listenPeerUrls) {
    if (isIP(hostOf(url))) await checkPortFree(hostOf(url), portOf(url), "--listen-peer-urls");
  }
  return { listenPeerUrls, initialAdvertisePeerUrls };
}

async function redeem(flags: Flags, given: readonly string[], dataDirectory: string): Promise<JoinFile> {
  const [{ newSecret, parseJoinToken }, { joinCluster }] = await Promise.all([
    import("@quorate/cluster-pki/join-token"),
    import("@quorate/store-server/join-cluster"),
  ]);
  if (!flags.join || flags.joinToken === undefined) {
    fail('a join needs --join and --join-token: run the whole command that "quorate member invite" printed');
  }
  const token = parseJoinToken(flags.joinToken);
  const excluded = EXCLUDED_FLAGS.find((flag) => given.includes(flag));
  if (excluded) fail(`${excluded} does not go with --join: leave it out`);
  const file = join(dataDirectory, "join.json");
  const before = await readJoinFile(dataDirectory);
  const isUsed =
    (await isFile(join(dataDirectory, "member.json"))) ||
    (!before && (await isFile(join(dataDirectory, "pki", "peer-ca.crt"))));
  if (isUsed) fail(`${dataDirectory} belongs to another member: --join needs an empty --data-dir`);
  const claim = before?.claim ?? newSecret();
  const { name, arbiter: isArbiter = false } = flags;
  const writer = new LockedWriter(dataDirectory);
  try {
    let urls!: Awaited<ReturnType<typeof peerUrlsOf>>;
    const { keys, initialCluster } = await joinCluster(flags.join, token, async (localAddress) => {
      urls = await peerUrlsOf(flags, given, localAddress);
      await writer.write(file, JSON.stringify({ claim } satisfies JoinFile), 0o600);
      return { claim, name, isArbiter, peerUrls: urls.initialAdvertisePeerUrls, givenFlags: given };
    });
    await writeSharedKeys(join(dataDirectory, "pki"), keys);
    const joined: JoinFile = { flags: { name, ...urls, initialCluster }, isArbiter };
    await writer.write(file, `${JSON.stringify(joined, undefined, 2)}\n`, 0o600);
    return joined;
  } finally {
    await writer.close();
  }
}

async function readJoinFile(dataDirectory: string): Promise<JoinFile | undefined> {
  const file = join(dataDirectory, "join.json");
  // A path that can't be a data directory gets its error where that is opened.
  const text = (await isFile(file)) ? await readIfPresent(file) : undefined;
  try {
    return text === undefined ? undefined : (JSON.parse(text) as JoinFile);
  } catch {
    return fail(
      `${file} is not JSON: remove it, and give --initial-cluster and --initial-cluster-state existing`,
    );
  }
}

/** The flags with those of the join, which is made first if need be. `given`: flag names, like `--name`. */
export async function completeJoin<Given extends Flags>(
  flags: Given,
  given: readonly string[],
): Promise<Given> {
  const dataDir = resolve(flags.dataDir ?? `${flags.name}.quorate`);
  let saved = await readJoinFile(dataDir);
  if (!saved && !flags.join && flags.joinToken === undefined) return flags;
  // Safety: after an interrupted join the directory must not become a cluster of its own.
  if (!saved?.flags) saved = await redeem(flags, given, dataDir);
  if (saved.isArbiter && !flags.arbiter) fail(`${dataDir} belongs to an arbiter: give --arbiter`);
  const kept = SAVED_FLAGS.filter((flag) => !given.includes(`--${flag}`)).map(propertyOf);
  const values = Object.fromEntries(kept.map((key) => [key, saved.flags![key as keyof SavedFlags]]));
  const completed: Given = { ...flags, ...values, dataDir, initialClusterState: "existing" };
  const initialCluster = given.includes("--initial-cluster") ? flags.initialCluster : withOwnUrls(completed);
  return { ...completed, initialCluster, joinToken: undefined };
}

/** The replica takes its peer URLs from `--initial-cluster`, and the saved one has those of the join. */
function withOwnUrls({ name, initialCluster = "", initialAdvertisePeerUrls = [] }: SavedFlags): string {
  const entries = initialCluster.split(",");
  const others = entries.filter((entry) => !entry.startsWith(`${name}=`));
  if (others.length === entries.length) return initialCluster;
  return [...others, ...initialAdvertisePeerUrls.map((url) => `${name}=${url}`)].join();
}
