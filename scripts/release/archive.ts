/** The archive that runs wherever it is unpacked, with nothing on the PATH. */
import { mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { EXECUTABLES } from "./runtime.ts";
import { gzipFile, writeTar } from "./tar.ts";

/** `exec`, so that signals reach the server; `command -p` finds readlink whatever the PATH is. */
function launcherOf(subcommand: readonly string[]): string {
  return `#!/bin/sh
self=$0
[ -L "$self" ] && self=$(command -p readlink -f -- "$self")
case $self in */*) ;; *) self=./$self ;; esac
lib=\${self%/*}/../lib/quorate
exec "$lib/node" -- "$lib/dist/quorate.cjs" ${[...subcommand, '"$@"'].join(" ")}
`;
}

/** Adds `bin` to a tree that has `lib/quorate`, and packs it under its own name. */
export async function writeArchive(path: string, tree: string, time: number): Promise<void> {
  await mkdir(join(tree, "bin"));
  for (const [name, subcommand] of Object.entries(EXECUTABLES))
    await writeFile(join(tree, "bin", name), launcherOf(subcommand), { mode: 0o755 });
  await writeTar(`${tree}.tar`, dirname(tree), [basename(tree)], time);
  await gzipFile(`${tree}.tar`, path);
}
