/**
 * The filesystem of a container's processes. Where Linux allows it they get their own root: the host's
 * programs and configuration read-only, and a scratch directory for the rest. Elsewhere they see the host's
 * filesystem and start in the scratch directory.
 *
 * This isolates tests and keeps the host clean. It is no security boundary: whoever may run commands here has
 * the privileges of this process.
 */
import { execFile } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { MIRRORED, makeMountPoint } from "./mount-point.ts";

/** The command prefix that gives a process its own root; undefined: no isolation. */
export type Isolation = readonly string[] | undefined;

/** A host file or directory that is mounted into a container; absolute paths. */
export interface Mount {
  readonly from: string;
  readonly to: string;
  readonly isFile: boolean;
  readonly isReadOnly: boolean;
}

const SCRATCH = ["tmp", "root", "var", "run", "home"];
const WAYS: readonly (readonly string[])[] = [
  ["unshare", "--mount", "--uts"],
  ["unshare", "--user", "--map-root-user", "--mount", "--uts"],
];
/**
 * `$1` is the root, `$2` the working directory, `$3` the hostname, `$4` the number of mounts, each with three
 * arguments; the command follows.
 */
const ENTER = `
set -e
root=$1; begin=$2; hostname "$3" 2>/dev/null || :; mounts=$4; shift 4
for part in bin sbin lib lib32 lib64 usr opt etc; do
  if [ -L "/$part" ]; then ln -sfn "$(readlink "/$part")" "$root/$part"
  elif [ -d "/$part" ]; then
    at=$root/$part
    if [ -d "$root${MIRRORED}/$part" ]; then at=$root${MIRRORED}/$part; fi
    mkdir -p "$at"
    mount --bind "/$part" "$at"
    mount -o remount,bind,ro "$at" 2>/dev/null || :
  fi
done
while [ "$mounts" -gt 0 ]; do
  [ -e "$root$2" ] || mkdir -p "$root$2"
  mount --bind "$1" "$root$2"
  if [ "$3" = ro ]; then mount -o remount,bind,ro "$root$2" 2>/dev/null || :; fi
  shift 3; mounts=$((mounts - 1))
done
for part in dev proc sys; do mkdir -p "$root/$part"; mount --rbind "/$part" "$root/$part"; done
exec chroot "$root" /bin/sh -c 'cd "$0" 2>/dev/null || cd /; exec "$@"' "$begin" "$@"
`;

/** The first isolation method that works on this host. */
export async function findIsolation(): Promise<Isolation> {
  for (const way of WAYS) {
    const [program, ...rest] = way;
    const works = await new Promise<boolean>((resolve) => {
      execFile(program!, [...rest, "sh", "-c", "mount --bind /usr /usr && command -v chroot"], (error) =>
        resolve(error === null),
      );
    });
    if (works) return way;
  }
  return undefined;
}

/** The scratch directory of one container. */
export class ContainerRoot {
  readonly folder: string;
  readonly #hostName: string;
  readonly #isolation: Isolation;
  #mountPoints: Promise<void> | undefined;

  constructor(folder: string, hostName: string, isolation: Isolation) {
    this.folder = folder;
    this.#hostName = hostName;
    this.#isolation = isolation;
  }

  /** The mounts are the same each time. */
  async prepare(mounts: readonly Mount[]): Promise<void> {
    for (const part of SCRATCH) await mkdir(join(this.folder, part), { recursive: true });
    if (this.#isolation === undefined) return;
    this.#mountPoints ??= (async () => {
      for (const { to, isFile } of mounts) await makeMountPoint(this.folder, to, isFile);
    })();
    await this.#mountPoints;
  }

  /** The argv that runs `command` in the container, with `folder` as its working directory. */
  enter(command: readonly string[], mounts: readonly Mount[], folder = "/"): readonly string[] {
    if (this.#isolation === undefined) return ["/bin/sh", "-c", 'exec "$@"', "sh", ...command];
    return [
      ...this.#isolation,
      "/bin/sh",
      "-c",
      ENTER,
      "sh",
      this.folder,
      folder || "/",
      this.#hostName,
      String(mounts.length),
      ...mounts.flatMap(({ from, to, isReadOnly }) => [from, to, isReadOnly ? "ro" : "rw"]),
      ...command,
    ];
  }

  /** The home directory as processes see it. */
  get home(): string {
    return this.#isolation === undefined ? this.folder : "/root";
  }
}
