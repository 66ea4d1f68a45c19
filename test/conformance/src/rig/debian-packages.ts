/** Debian packages, downloaded from the machine's apt sources and unpacked. Nothing is installed. */
import { createHash } from "node:crypto";
import { mkdir, readdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { cached } from "./cache.ts";
import { note, run } from "./command.ts";

/**
 * A directory with the packages and their dependencies, with /usr merged. For the `host` it leaves out the
 * dependencies that are installed; for an `image` it has them all.
 */
export function unpackPackages(target: "host" | "image", names: readonly string[]): Promise<string> {
  const hash = createHash("sha256").update(names.join()).digest("hex").slice(0, 8);
  return cached(`debian-${target}-${hash}`, async (root) => {
    note(`downloading Debian's ${names.join(", ")}`);
    const status = target === "image" ? ["-o", "Dir::State::status=/dev/null"] : [];
    const plan = await run(["apt-get", ...status, "install", "-s", "--no-install-recommends", ...names]);
    const needed = new Set([...names, ...[...plan.matchAll(/^Inst (\S+)/gm)].map((match) => match[1]!)]);
    const downloads = join(root, "downloads");
    await mkdir(downloads, { recursive: true });
    await run(["apt-get", "download", ...needed], { cwd: downloads });
    for (const name of ["bin", "sbin", "lib", "lib64"]) {
      await mkdir(join(root, "usr", name), { recursive: true });
      await symlink(`usr/${name}`, join(root, name));
    }
    const unpack = 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink -C "$1"';
    for (const file of await readdir(downloads))
      await run(["bash", "-o", "pipefail", "-c", unpack, join(downloads, file), root]);
    for (const unused of ["downloads", "usr/share/doc", "usr/share/man", "usr/share/locale"])
      await rm(join(root, unused), { recursive: true, force: true });
  });
}
