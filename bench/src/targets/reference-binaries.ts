/**
 * The references' programs: kube-apiserver 1.37 and etcd 3.7, built from their Go modules by a small main of
 * ours under bench/reference and kept under node_modules/.cache.
 */
import { execFile } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { mkdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const run = promisify(execFile);
const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const CACHE = join(ROOT, "node_modules/.cache/quorate-bench");
const VERSION_PACKAGE = "k8s.io/component-base/version";
const KUBERNETES_VERSION = "v1.37.2";
const GO_MINOR_MIN = 26;

const APISERVER_LINKER_FLAGS =
  `-s -w -X ${VERSION_PACKAGE}.gitVersion=${KUBERNETES_VERSION} ` +
  `-X ${VERSION_PACKAGE}.gitMajor=1 -X ${VERSION_PACKAGE}.gitMinor=37`;
/** Go writes no counters unless the main package has some too. */
const COVERED = ["pkg/apis/.../validation", "pkg/api/...", "pkg/registry/...", "plugin/pkg/admission/..."]
  .map((pattern) => `k8s.io/kubernetes/${pattern}`)
  .concat(".");
const COVER_FLAGS = ["-cover", "-covermode=atomic", `-coverpkg=${COVERED.join(",")}`];

const LINKER_FLAGS = {
  etcd: "-s -w",
  expressions: "-s -w",
  client: "-s -w",
  scale: "-s -w",
  "etcd-client": "-s -w",
  apiserver: APISERVER_LINKER_FLAGS,
  "apiserver-cover": APISERVER_LINKER_FLAGS,
};

/** Folders of their own modules, and one within another's. */
const FOLDERS: Readonly<Partial<Record<Program, string>>> = {
  "apiserver-cover": "apiserver",
  expressions: "apiserver/expressions",
  client: "apiserver/client",
  scale: "apiserver/scale",
  "etcd-client": "etcd/client",
};

type Program = keyof typeof LINKER_FLAGS;

/** Built only when a command names them. */
const ON_REQUEST = ["apiserver-cover", "scale"] as const;
type RequestedProgram = (typeof ON_REQUEST)[number];

/** Paths of the built programs. */
export type ReferenceBinaries = Readonly<Record<Exclude<Program, RequestedProgram>, string>>;

async function checkGo(): Promise<void> {
  const fix = `install Go 1.${GO_MINOR_MIN} or newer, or do without the comparison`;
  const { stdout } = await run("go", ["env", "GOVERSION"]).catch(() => {
    throw new Error(
      `kube-apiserver, etcd and their clients are built from Go modules, and there is no Go here: ${fix}`,
    );
  });
  const minor = Number(/^go1\.(\d+)/.exec(stdout)?.[1] ?? GO_MINOR_MIN);
  if (minor < GO_MINOR_MIN)
    throw new Error(`the build needs a newer Go than ${stdout.trim().slice(2)}: ${fix}`);
}

function sourcesOf(program: Program): string {
  return join(ROOT, "bench/reference", FOLDERS[program] ?? program);
}

/** Whether the program is missing, or older than one of its sources. */
function isDue(program: Program): boolean {
  const builtMs = statSync(join(CACHE, program), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const folder = sourcesOf(program);
  const sources = readdirSync(folder).filter((name) => /\.(go|mod)$/.test(name));
  return sources.some((name) => statSync(join(folder, name)).mtimeMs > builtMs);
}

async function build(program: Program): Promise<string> {
  const output = join(CACHE, program);
  // Built beside it and renamed: an interrupted build must not pass for a whole one.
  const partial = `${output}.${process.pid}`;
  const cover = program === "apiserver-cover" ? COVER_FLAGS : [];
  await run("go", ["build", ...cover, "-ldflags", LINKER_FLAGS[program], "-o", partial, "."], {
    cwd: sourcesOf(program),
    env: { ...process.env, CGO_ENABLED: "0", GOFLAGS: "-buildvcs=false -mod=readonly" },
    maxBuffer: 64 << 20,
  }).catch((error: Error & { stderr?: string }) => {
    throw new Error(`${program} could not be built: ${(error.stderr ?? error.message).trim().slice(-1_000)}`);
  });
  await rename(partial, output);
  return output;
}

/**
 * Builds what is missing or outdated (minutes at the first time, so `note` is told); throws one clear line
 * without Go. All programs lie in one folder.
 */
export async function buildReferences<Wanted extends Program = keyof ReferenceBinaries>(
  note: (line: string) => void,
  programs = Object.keys(LINKER_FLAGS).filter((name) => !ON_REQUEST.some((one) => one === name)) as Wanted[],
): Promise<Record<Wanted, string>> {
  await mkdir(CACHE, { recursive: true });
  const binaries: Partial<Record<Program, string>> = {};
  let checked = false;
  for (const program of programs) {
    const output = join(CACHE, program);
    if (isDue(program)) {
      if (!checked) await checkGo();
      checked = true;
      note(`building ${program} from its Go modules; this takes minutes at the first time`);
      await build(program);
    }
    binaries[program] = output;
  }
  return binaries as Record<Wanted, string>;
}
