/** `npm run release`: makes the files of a release, and publishes nothing. See docs/release.md. */
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { writeArchive } from "./archive.ts";
import { writeImages } from "./images.ts";
import { ARCHITECTURES, type Architecture, assembleRuntime, ROOT, VERSION } from "./runtime.ts";
import { run, sha256Of } from "./tar.ts";

const HELP = `npm run release -- [flags]
  --out DIR                 where the files go (default: release)
  --arch amd64|arm64        may be repeated (default: both)
  --image-repository NAME   what the images' names begin with (default: localhost/quorate)
  --no-images               only the archives, which need no apt
  --no-build                use dist as it is
`;

function readFlags() {
  const { values } = parseArgs({
    allowNegative: true,
    options: {
      out: { type: "string", default: join(ROOT, "release") },
      arch: { type: "string", multiple: true, default: Object.keys(ARCHITECTURES) },
      "image-repository": { type: "string", default: "localhost/quorate" },
      images: { type: "boolean", default: true },
      build: { type: "boolean", default: true },
      help: { type: "boolean" },
    },
  });
  const unknown = values.arch.find((arch) => !Object.hasOwn(ARCHITECTURES, arch));
  if (unknown !== undefined) throw new Error(`--arch ${unknown} is not supported: give amd64 or arm64`);
  if (!/^[a-z0-9][\w.-]*(:\d+)?(\/[a-z0-9][a-z0-9._-]*)*$/.test(values["image-repository"]))
    throw new Error("--image-repository must be like HOST/PATH, in lower case and without a tag");
  return { ...values, out: resolve(values.out), arch: [...new Set(values.arch)] as Architecture[] };
}

/** The time of all files, so that a commit always gives the same bytes. */
async function sourceDate(): Promise<number> {
  const ofCommit = () =>
    run("git", ["log", "-1", "--format=%ct"], { cwd: ROOT }).then(
      ({ stdout }) => stdout.trim(),
      () => "0",
    );
  const text = process.env.SOURCE_DATE_EPOCH || (await ofCommit());
  if (!/^\d+$/.test(text)) throw new Error("SOURCE_DATE_EPOCH must be a number of seconds since 1970");
  return Number(text);
}

/** Returns the names of the files that it has written. */
async function release(arch: Architecture, flags: ReturnType<typeof readFlags>, work: string) {
  const time = await sourceDate();
  const name = `quorate-${VERSION}-linux-${arch}`;
  const [archive, notices, images] = [`${name}.tar.gz`, `${name}-notices.txt`, `${name}-images.tar`];
  const tree = join(work, name);
  let text = await assembleRuntime(join(tree, "lib/quorate"), arch, join(work, `npm-${arch}`));
  await cp(join(ROOT, "LICENSE"), join(tree, "LICENSE"));
  await writeFile(join(tree, "THIRD-PARTY-NOTICES.txt"), text);
  const settings = {
    tree,
    arch,
    time,
    repository: flags["image-repository"],
    work: join(work, `oci-${arch}`),
  };
  const [packages] = await Promise.all([
    flags.images && writeImages(join(flags.out, images), settings),
    writeArchive(join(flags.out, archive), tree, time),
  ]);
  if (packages) {
    text += "\nThe images also contain these Debian packages; their licences are in /usr/share/doc there, ";
    text += `and Debian's archive has their sources:\n${packages.join("\n")}\n`;
  }
  await writeFile(join(flags.out, notices), text);
  return [archive, notices, ...(packages ? [images] : [])];
}

async function main(): Promise<void> {
  const flags = readFlags();
  if (flags.help) return void process.stdout.write(HELP);
  process.umask(0o022);
  if (flags.build) await run(process.execPath, [join(ROOT, "scripts/build.mjs")]);
  await mkdir(flags.out, { recursive: true });
  // Its presence says that all files are whole.
  await rm(join(flags.out, "SHA256SUMS"), { force: true });
  const work = await mkdtemp(join(tmpdir(), "quorate-release-"));
  try {
    const sums: string[] = [];
    for (const arch of flags.arch) {
      for (const file of await release(arch, flags, work)) {
        sums.push(`${await sha256Of(join(flags.out, file))}  ${file}\n`);
        process.stdout.write(`${join(flags.out, file)}\n`);
      }
    }
    await writeFile(join(flags.out, "SHA256SUMS"), sums.join(""));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

await main().catch((error: Error) => {
  process.stderr.write(`release: ${error.message.trim()}\n`);
  process.exitCode = 1;
});
