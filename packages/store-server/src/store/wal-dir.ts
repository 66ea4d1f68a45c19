/**
 * --wal-dir: the WAL in a separate directory, usually on another disk. The data directory holds a symlink to
 * it, so that every tool finds the WAL there. If that directory holds an etcd's WAL, ours goes into a
 * subdirectory, and neither touches the other's.
 */
import { lstat, mkdir, realpath, rmdir, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { hasEtcdLog } from "@quorate/backup/etcd-traces";
import { CodedError } from "@quorate/base";

const BESIDE_ETCD = "quorate";

/** Removes the directory that `placeLog` created beside an etcd's WAL, if it is still empty. */
export async function leaveEtcdLog(walDir: string): Promise<void> {
  await rmdir(join(resolve(walDir), BESIDE_ETCD)).catch(() => {});
}

/** Creates directory and symlink if absent. Throws BAD_FLAGS if the WAL is already elsewhere. */
export async function placeLog(dataDir: string, walDir: string): Promise<void> {
  const link = join(resolve(dataDir), "log");
  const beside = join(resolve(walDir), BESIDE_ETCD);
  const place = (await hasEtcdLog(walDir)) ? beside : resolve(walDir);
  await mkdir(place, { recursive: true, mode: 0o700 });
  await mkdir(resolve(dataDir), { recursive: true, mode: 0o700 });
  const found = await lstat(link).catch(() => undefined);
  if (!found) {
    // Windows lets everyone make this kind of link; elsewhere it is a link like any other.
    await symlink(place, link, "junction");
    return;
  }
  const current = await realpath(link);
  for (const known of [walDir, beside]) if (current === (await realpath(known).catch(() => ""))) return;
  throw new CodedError(
    "BAD_FLAGS",
    `--wal-dir ${walDir}: the log of ${dataDir} lies in ${current}: move it, or leave the flag out`,
  );
}
