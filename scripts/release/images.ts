/** The images `kube-apiserver` and `etcd`, which share their layers, in one OCI archive. */
import { mkdir, readdir, rename, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fillDebianBase } from "./debian-base.ts";
import { type Architecture, EXECUTABLES, VERSION } from "./runtime.ts";
import { gzipFile, run, sha256Of, writeTar } from "./tar.ts";

const OCI = "application/vnd.oci.image";
const LIB = "/usr/local/lib/quorate";
const ENVIRONMENT = [
  "PATH=/usr/local/bin",
  // kubeadm mounts the node's CA certificates, which kube-apiserver trusts.
  "NODE_USE_SYSTEM_CA=1",
];

/** What the images are made of. */
export interface ImageSettings {
  /** The archive's tree: `lib/quorate`, the licence and the notices. */
  readonly tree: string;
  readonly arch: Architecture;
  /** The names begin with it. */
  readonly repository: string;
  /** Seconds since 1970. */
  readonly time: number;
  /** An empty directory. */
  readonly work: string;
}

/** The kernel runs it with Node, so the image needs no shell. */
function launcherOf(subcommand: readonly string[]): string {
  return `#!${LIB}/node --
process.argv.splice(2, 0, ...${JSON.stringify(subcommand)});
require("${LIB}/dist/quorate.cjs");
`;
}

async function fillQuorate(root: string, tree: string): Promise<void> {
  const [local, documents] = [join(root, "usr/local"), join(root, "usr/local/share/doc/quorate")];
  for (const directory of [documents, join(local, "bin")]) await mkdir(directory, { recursive: true });
  await run("cp", ["-al", join(tree, "lib"), local]);
  await run("cp", [join(tree, "LICENSE"), join(tree, "THIRD-PARTY-NOTICES.txt"), documents]);
  for (const [name, subcommand] of Object.entries(EXECUTABLES))
    await writeFile(join(local, "bin", name), launcherOf(subcommand), { mode: 0o755 });
}

/** Writes the archive, and returns the names and versions of the Debian packages in it. */
export async function writeImages(path: string, settings: ImageSettings): Promise<string[]> {
  const { tree, arch, repository, time, work } = settings;
  const layout = join(work, "layout");
  const blob = join(work, "blob");
  await mkdir(join(layout, "blobs/sha256"), { recursive: true });
  const addBlob = async (type: string) => {
    const [hash, { size }] = [await sha256Of(blob), await stat(blob)];
    await rename(blob, join(layout, "blobs/sha256", hash));
    return { mediaType: `${OCI}.${type}`, digest: `sha256:${hash}`, size };
  };
  const addJson = async (type: string, value: object) => {
    await writeFile(blob, JSON.stringify(value));
    return addBlob(`${type}.v1+json`);
  };

  const roots = [join(work, "base"), join(work, "quorate")] as const;
  const packages = await fillDebianBase(roots[0], arch, join(work, "apt"));
  await fillQuorate(roots[1], tree);
  const [layers, diffIds]: [object[], string[]] = [[], []];
  for (const root of roots) {
    await writeTar(`${root}.tar`, root, await readdir(root), time);
    diffIds.push(`sha256:${await sha256Of(`${root}.tar`)}`);
    await gzipFile(`${root}.tar`, blob);
    layers.push(await addBlob("layer.v1.tar+gzip"));
  }

  const platform = { architecture: arch, os: "linux" };
  const manifests: object[] = [];
  for (const program of ["kube-apiserver", "etcd"]) {
    const Labels = {
      "org.opencontainers.image.title": `Quorate as ${program}`,
      "org.opencontainers.image.version": VERSION,
    };
    const config = await addJson("config", {
      ...platform,
      created: new Date(time * 1000).toISOString(),
      config: { Env: ENVIRONMENT, Cmd: [program], WorkingDir: "/", Labels },
      rootfs: { type: "layers", diff_ids: diffIds },
    });
    const manifest = { schemaVersion: 2, mediaType: `${OCI}.manifest.v1+json`, config, layers };
    const name = `${repository}/${program}:${VERSION}`;
    const annotations = { "io.containerd.image.name": name, "org.opencontainers.image.ref.name": name };
    manifests.push({ ...(await addJson("manifest", manifest)), platform, annotations });
  }
  const index = { schemaVersion: 2, mediaType: `${OCI}.index.v1+json`, manifests };
  await writeFile(join(layout, "index.json"), JSON.stringify(index));
  await writeFile(join(layout, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
  await writeTar(path, layout, await readdir(layout), time);
  return packages;
}
