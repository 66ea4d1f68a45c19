/** All that Quorate needs at run time but the C library: Node, the bundle, and the native libraries. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { noticeOf, SEPARATOR } from "../package/notices.mjs";
import { run } from "./tar.ts";

/** The checkout. */
export const ROOT = fileURLToPath(new URL("../../", import.meta.url));

/** npm's name of each architecture, by Debian's and OCI's. */
export const ARCHITECTURES = { amd64: "x64", arm64: "arm64" } as const;

/** What a release is made for. */
export type Architecture = keyof typeof ARCHITECTURES;

/** The executables of a release, and the subcommand of `quorate` that each stands for. */
export const EXECUTABLES = { quorate: [], "kube-apiserver": ["serve"], etcd: ["store"] } as const;

interface LockedPackage {
  readonly version: string;
  readonly integrity?: string;
  readonly optional?: boolean;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

const LOCKED: Record<string, LockedPackage> = JSON.parse(
  readFileSync(join(ROOT, "package-lock.json"), "utf8"),
).packages;

/** Quorate's. */
export const VERSION: string = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).version;

/** Of `dist`: declarations, source maps, builds for musl, and what the notices repeat. */
const UNUSED = /\.(d\.c?ts|map|musl\.node)$|THIRD-PARTY-NOTICES/;
/** The C++ libraries in `dist/prebuilds`. */
const LINKED = { LevelDB: "LICENSE-leveldb.txt", Snappy: "LICENSE-snappy.txt" };

/** The lock file's paths of the package's dependencies on Linux with glibc. */
function dependenciesFor(cpu: string): string[] {
  const found = new Set<string>();
  const add = (parent: string) => {
    const { dependencies, optionalDependencies } = LOCKED[parent]!;
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      const path = [join(parent, "node_modules", name), `node_modules/${name}`].find((one) => one in LOCKED);
      if (path === undefined || found.has(path) || name.endsWith("-musl")) continue;
      if (LOCKED[path]!.os?.includes("linux") === false || LOCKED[path]!.cpu?.includes(cpu) === false)
        continue;
      found.add(path);
      add(path);
    }
  };
  add("");
  return [...found].sort();
}

/** Unpacks a package of the npm registry into a new directory. No script of it is run. */
async function download(name: string, { version, integrity }: LockedPackage, into: string): Promise<string> {
  await mkdir(into, { recursive: true });
  const pack = ["pack", "--loglevel=error", "--prefer-offline", "--ignore-scripts", `${name}@${version}`];
  const tarball = join(into, (await run("npm", pack, { cwd: into })).stdout.trim());
  const hash = createHash("sha512").update(await readFile(tarball));
  if (integrity !== undefined && integrity !== `sha512-${hash.digest("base64")}`)
    throw new Error(`${name}@${version} differs from what package-lock.json records`);
  await run("tar", ["-xzf", tarball, "-C", into, "--strip-components=1", "--no-same-owner"]);
  await rm(tarball);
  return into;
}

/** Fills `target` from `dist`, and returns the third-party notices. Downloads go into `work`. */
export async function assembleRuntime(target: string, arch: Architecture, work: string): Promise<string> {
  const cpu = ARCHITECTURES[arch];
  const { version } = LOCKED["node_modules/node"]!;
  const node = await download(`node-linux-${cpu}`, { version }, join(work, "node"));
  await cp(join(node, "bin/node"), join(target, "node"));
  const filter = (path: string) => {
    const platform = /\/dist\/prebuilds\/(?!LICENSE)([^/]+)/.exec(path)?.[1];
    return !UNUSED.test(path) && (platform === undefined || platform === `linux-${cpu}`);
  };
  await cp(join(ROOT, "dist"), join(target, "dist"), { recursive: true, filter });
  await writeFile(join(target, "package.json"), JSON.stringify({ name: "quorate", version: VERSION }));
  const notices = [
    await readFile(join(ROOT, "dist/THIRD-PARTY-NOTICES.txt"), "utf8"),
    `Node.js ${version}\n\n${await readFile(join(node, "LICENSE"), "utf8")}`,
  ];
  for (const path of dependenciesFor(cpu)) {
    const name = path.split("node_modules/").at(-1)!;
    if (LOCKED[path]!.optional && LOCKED[path]!.integrity === undefined) {
      process.stderr.write(`release: the optional ${name} is left out: package-lock.json has no checksum\n`);
      continue;
    }
    const installed = join(ROOT, path);
    const source = existsSync(installed) ? installed : await download(name, LOCKED[path]!, join(work, path));
    await cp(source, join(target, path), { recursive: true });
    notices.push(noticeOf(source).text);
  }
  for (const [library, file] of Object.entries(LINKED))
    notices.push(
      `${library}, in classic-level\n\n${await readFile(join(ROOT, "dist/prebuilds", file), "utf8")}`,
    );
  return notices.join(SEPARATOR);
}
