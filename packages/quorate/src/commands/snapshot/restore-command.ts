/**
 * `quorate snapshot restore`: a new cluster from a snapshot file, or from a moment of a continuous backup.
 */
import { resolve } from "node:path";
import type { RestoreSource, RestoreTarget } from "@quorate/backup/restore-backup";
import { CodedError, escapeControlCharacters, messageOf } from "@quorate/base";
import { shellWord } from "@quorate/host/shown-path";
import { readClusterFile, writeClusterFile } from "@quorate/local-cluster/cluster-file";
import { layOut, MEMBERS_MAX } from "@quorate/local-cluster/cluster-layout";
import { readLayout } from "@quorate/local-cluster/read-layout";
import { integer, port } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type MomentFlags, readMomentFlags, withMomentFlags } from "./moment-flags.ts";
import { withProgressBar } from "./with-progress-bar.ts";

interface RestoreFlags extends MomentFlags {
  readonly dataDir?: string;
  readonly name: string;
  readonly initialCluster?: string;
  readonly initialClusterToken: string;
  readonly initialAdvertisePeerUrls: string;
  readonly members?: number;
  readonly basePort?: number;
  readonly bumpRevision?: number;
  readonly skipHashCheck?: boolean;
}

/** Checked before the backup is read, and run once that has succeeded. */
interface Plan {
  /** A path on the target's disk, for the replay. */
  readonly scratch: string;
  /** The revision of the cluster that is replaced, where its directories are at hand. */
  readonly seenRevision?: number;
  run(source: RestoreSource): Promise<void>;
}

/** The description of `--skip-hash-check`. */
export const SKIP_HASH_CHECK =
  "accept a database that was copied from etcd's data directory, which has no checksum";

function say(line: string): void {
  process.stdout.write(`${escapeControlCharacters(line)}\n`);
}

function warn(line: string): void {
  process.stderr.write(`quorate: warning: ${escapeControlCharacters(line)}\n`);
}

/** Safety: a cluster that was itself restored is a billion revisions ahead of the backups from before. */
async function highestRevision(targets: readonly RestoreTarget[]): Promise<number> {
  const { revisionOfDirectory } = await import("@quorate/backup/revision-bump");
  const { newestDataOf } = await import("@quorate/local-cluster/set-aside");
  let highest = 0;
  for (const { dataDir } of targets) {
    const path = await newestDataOf(dataDir, "restore");
    try {
      if (path) highest = Math.max(highest, await revisionOfDirectory(path));
    } catch (error) {
      // Damage is a reason to restore, so it must not prevent that.
      warn(`the revision of ${path} can't be read, so the new one may be lower: ${messageOf(error)}`);
    }
  }
  return highest;
}

/** Recreates the data directories of all members of a local cluster. */
async function planLocal(folder: string, flags: RestoreFlags): Promise<Plan> {
  const { buildMember, checkStopped, installMember } = await import("@quorate/backup/restore-backup");
  const { setAside } = await import("@quorate/local-cluster/set-aside");
  const { clusterFile } = layOut({ dataDirectory: folder, members: 1, basePort: 1 });
  const shape = await readClusterFile(clusterFile, flags);
  const { initialCluster, members } = layOut({ dataDirectory: folder, ...shape });
  const { initialClusterToken } = flags;
  const targets = members.map(
    ({ dataDirectory: dataDir, name }): RestoreTarget => ({
      dataDir,
      name,
      initialCluster,
      initialClusterToken,
    }),
  );
  for (const { dataDir } of targets) await checkStopped(dataDir);
  const seenRevision = await highestRevision(targets);
  const run = async (source: RestoreSource): Promise<void> => {
    // Safety: all are built first, so that a damaged backup or a full disk costs no directory that is there.
    let revision = 0;
    for (const target of targets) ({ revision } = await buildMember(source, target));
    await writeClusterFile(clusterFile, shape);
    for (const { dataDir } of targets) {
      const aside = await setAside(dataDir, "restore");
      if (aside) say(`${dataDir} was moved to ${aside}.`);
    }
    for (const { dataDir, name } of targets) {
      await installMember(dataDir);
      say(`Restored ${name}: it goes on from revision ${revision}.`);
    }
    if (revision <= seenRevision) {
      warn(
        `revisions go back from ${seenRevision}: restart every client, or restore without --bump-revision`,
      );
    }
    say(`Start the cluster as before: quorate cluster --data-dir ${shellWord(folder)}`);
  };
  return { scratch: resolve(folder, "replaying"), seenRevision, run };
}

async function planMember(dataDir: string, flags: RestoreFlags): Promise<Plan> {
  const { checkTarget, restoreMember, scratchFolderOf } = await import("@quorate/backup/restore-backup");
  const { name, initialClusterToken } = flags;
  const initialCluster = flags.initialCluster ?? `${name}=${flags.initialAdvertisePeerUrls}`;
  const target = { dataDir, name, initialCluster, initialClusterToken };
  await checkTarget(target);
  const run = async (source: RestoreSource): Promise<void> => {
    const { memberId, clusterId, revision } = await restoreMember(source, target);
    say(
      `Restored member ${name} (${memberId.toString(16)}) of the new cluster ` +
        `${clusterId.toString(16)} in ${dataDir}: it goes on from revision ${revision}.`,
    );
    if (flags.from === undefined && flags.bumpRevision === undefined) {
      say(
        "If the old cluster had passed that revision, as after an earlier restore, clients would miss " +
          "changes: restart them all, or restore every member with a higher --bump-revision.",
      );
    }
  };
  return { scratch: scratchFolderOf(dataDir, "replaying"), run };
}

async function planOf(flags: RestoreFlags): Promise<Plan> {
  const folder = flags.dataDir ?? ".quorate";
  const isLocal = flags.members !== undefined || flags.basePort !== undefined;
  if (isLocal && flags.initialCluster !== undefined) {
    throw new CodedError(
      "BAD_FLAGS",
      "--initial-cluster restores one member: leave out --members and --base-port",
    );
  }
  if (isLocal || (await readLayout(folder))) return planLocal(folder, flags);
  if (flags.dataDir !== undefined) return planMember(folder, flags);
  const message =
    "--data-dir is needed: the directory of the member to be made; or --members for a local cluster";
  throw new CodedError("BAD_FLAGS", message);
}

async function restore(file: string | undefined, flags: RestoreFlags): Promise<void> {
  const continuous = readMomentFlags(file, flags);
  if (continuous && flags.skipHashCheck) {
    throw new CodedError(
      "BAD_FLAGS",
      "--skip-hash-check is for a file: a continuous backup is always checked",
    );
  }
  const plan = await planOf(flags);
  const { seenRevision } = plan;
  if (!continuous) {
    const { fileSource } = await import("@quorate/backup/restore-backup");
    return plan.run(await fileSource(file!, { ...flags, seenRevision }));
  }
  const { withMoment } = await import("@quorate/backup/restore-moment");
  const options = { ...continuous.moment, folder: plan.scratch, bumpRevision: flags.bumpRevision };
  await withProgressBar("Restoring", (progress) =>
    withMoment(continuous.source, { ...options, seenRevision, progress }, (moment) => {
      const { time, revision, keys, timeline, warnings } = moment;
      for (const line of warnings) warn(line);
      say(
        `The state of ${new Date(time).toISOString()}: revision ${revision}, ${keys} keys ` +
          `(timeline ${timeline}).`,
      );
      return plan.run(moment);
    }),
  );
}

/** The command. */
export function restoreCommand(): Command {
  const command = new Command("restore")
    .description("restore a backup as a new cluster: one member, or all members of a local cluster")
    .argument("[file]", "a snapshot file, of quorate or of etcd; or --from, by default its latest moment");
  return withMomentFlags(command)
    .option(
      "--data-dir <folder>",
      "target directory: absent, empty, or that of a local cluster (default: .quorate)",
    )
    .option("--members <number>", "create a local cluster of this many members", integer(1, MEMBERS_MAX))
    .option("--base-port <port>", "first API server port of that local cluster (default: 6443)", port)
    .option("--name <name>", "the member's name", "default")
    .option("--initial-cluster <members>", "all members, as name=https://host:port,...")
    .option("--initial-cluster-token <text>", "token that makes the new cluster ID unique", "etcd-cluster")
    .option("--initial-advertise-peer-urls <urls>", "peer URLs to advertise", "http://localhost:2380")
    .option(
      "--bump-revision <number>",
      "amount added to the backup's revision (default: a billion, or more to pass all revisions at --from " +
        "and of the local cluster)",
      integer(1),
    )
    .option("--skip-hash-check", SKIP_HASH_CHECK)
    .action(restore);
}
