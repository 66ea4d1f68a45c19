/**
 * --wal-dir: the log in a folder of its own, on another disk most likely. The data directory has a link to
 * it, so that whatever works on a data directory finds the log there. Where an etcd keeps its log in that
 * folder, ours gets one within it, and neither touches the other's.
 */
import { lstat, mkdir, realpath, rmdir, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { hasEtcdLog } from "@quorate/backup/etcd-traces";
import { CodedError } from "@quorate/base";

const BESIDE_ETCD = "quorate";

/** Removes the folder that `placeLog` has made beside an etcd's log, if nothing lies there yet. */
export async function leaveEtcdLog(walDir: string): Promise<void> {
  await rmdir(join(resolve(walDir), BESIDE_ETCD)).catch(() => {});
}

/** Makes folder and link where they are absent. Throws BAD_FLAGS where the log lies elsewhere already. */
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
