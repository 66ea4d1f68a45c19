/** The images' base layer: Debian's C and C++ libraries, from this machine's apt sources. No shell. */
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Architecture } from "./runtime.ts";
import { run } from "./tar.ts";

/** base-files has the directories, /etc/os-release, and the licences that the others refer to. */
const PACKAGES = ["base-files", "libc6", "libgcc-s1", "libstdc++6"];

const FILES = {
  "etc/passwd": "root:x:0:0::/root:/sbin/nologin\nnonroot:x:65532:65532::/tmp:/sbin/nologin\n",
  "etc/group": "root:x:0:\nnonroot:x:65532:\n",
  "etc/nsswitch.conf": "hosts: files dns\n",
};

/** Another architecture's package lists are fetched into `work`: the machine's own stay as they are. */
async function aptOptionsFor(arch: Architecture, work: string): Promise<string[]> {
  if ((await run("dpkg", ["--print-architecture"])).stdout.trim() === arch) return [];
  await mkdir(join(work, "lists/partial"), { recursive: true });
  const options = [
    `-oAPT::Architecture=${arch}`,
    `-oAPT::Architectures=${arch}`,
    `-oDir::State::lists=${work}/lists`,
    "-oDir::State::status=/dev/null",
    `-oDir::Cache=${work}`,
    "-oAcquire::Languages=none",
  ];
  // A source that has none of the packages may fail; if one that is needed does, the download says so.
  await run("apt-get", [...options, "update"]).catch(({ stderr }) => process.stderr.write(stderr));
  return options;
}

/** Unpacks the packages into `root`, and returns their names and versions. Nothing is installed. */
export async function fillDebianBase(root: string, arch: Architecture, work: string): Promise<string[]> {
  const downloads = join(work, "downloads");
  await mkdir(downloads, { recursive: true });
  const options = await aptOptionsFor(arch, work);
  const download = (...names: string[]) =>
    run("apt-get", [...options, "download", ...names], { cwd: downloads });
  const controlOf = async (file: string) =>
    (await run("dpkg-deb", ["--field", join(downloads, file)])).stdout;
  await download(...PACKAGES);
  // It has the copyright file of GCC's libraries, and their version in its name.
  const libgcc = (await readdir(downloads)).find((file) => file.startsWith("libgcc"))!;
  await download(/gcc-\d+-base/.exec(await controlOf(libgcc))![0]);
  const status = join(root, "var/lib/dpkg/status.d");
  await mkdir(status, { recursive: true });
  const packages: string[] = [];
  for (const file of (await readdir(downloads)).sort()) {
    await run("dpkg-deb", ["--extract", join(downloads, file), root]);
    const [name, control] = [file.split("_")[0]!, await controlOf(file)];
    // Where vulnerability scanners look in images without dpkg.
    await writeFile(join(status, name), control);
    packages.push(`${name} ${/^Version: (.*)/m.exec(control)![1]}`);
  }
  for (const directory of (await readdir(join(root, "usr/lib"))).filter((name) => name.endsWith("-gnu")))
    await rm(join(root, "usr/lib", directory, "gconv"), { recursive: true, force: true });
  // Node complains if it is missing, and only the API server has the node's mounted there.
  await mkdir(join(root, "etc/ssl/certs"), { recursive: true });
  for (const [path, text] of Object.entries(FILES)) await writeFile(join(root, path), text);
  return packages;
}
