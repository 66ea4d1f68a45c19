/** The Go modules of any Kubernetes release: its sources, programs that import them, its kube-apiserver. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const CACHE = fileURLToPath(new URL("../../../node_modules/.cache/quorate-bench/releases", import.meta.url));
const VERSION_PACKAGE = "k8s.io/component-base/version";

/** One release, by its full version such as `v1.35.12` or `v1.38.0-rc.0`. Everything here needs Go. */
export class ReleaseSource {
  readonly gitVersion: string;
  readonly minor: number;
  /** A Go module that can import the release's packages. */
  readonly folder: string;
  readonly #directories = new Map<string, string>();

  constructor(gitVersion: string) {
    const minor = /^v1\.(\d+)\.\d+(-[\w.]+)?$/.exec(gitVersion)?.[1];
    if (minor === undefined) throw new Error(`${gitVersion} is not a full version such as v1.35.12`);
    this.gitVersion = gitVersion;
    this.minor = Number(minor);
    this.folder = join(CACHE, gitVersion);
    mkdirSync(this.folder, { recursive: true });
    if (!existsSync(join(this.folder, "go.mod"))) writeFileSync(join(this.folder, "go.mod"), this.#goMod());
  }

  /** The directory of a module such as `k8s.io/api` in Go's module cache; downloads it if it is missing. */
  directory(module: string): string {
    if (!this.#directories.has(module)) {
      const version = module === "k8s.io/kubernetes" ? this.gitVersion : this.#stagingVersion;
      this.#directories.set(
        module,
        JSON.parse(this.go("mod", "download", "-json", `${module}@${version}`)).Dir,
      );
    }
    return this.#directories.get(module)!;
  }

  /** Whether k8s.io/kubernetes has a staging module of this name. */
  hasModule(module: string): boolean {
    return readFileSync(join(this.folder, "go.mod"), "utf8").includes(`replace ${module} `);
  }

  /** Runs Go in `folder` and returns its output. A failure throws with its stderr. */
  go(...args: string[]): string {
    const env = { ...process.env, GOFLAGS: `${process.env["GOFLAGS"] ?? ""} -buildvcs=false -mod=mod` };
    return execFileSync("go", args, {
      cwd: this.folder,
      env,
      encoding: "utf8",
      stdio: "pipe",
      maxBuffer: 64 << 20,
    });
  }

  /** The path of its kube-apiserver. The first build takes minutes, so `note` is told. */
  buildApiserver(note: (line: string) => void): string {
    const output = join(this.folder, "kube-apiserver");
    if (existsSync(output)) return output;
    note(`building kube-apiserver ${this.gitVersion} from its Go modules; this takes minutes`);
    const values = { gitVersion: this.gitVersion, gitMajor: 1, gitMinor: this.minor };
    const flags = Object.entries(values).map(([name, value]) => `-X ${VERSION_PACKAGE}.${name}=${value}`);
    // Built beside it and renamed: an interrupted build must not pass for a whole one.
    const partial = `${output}.${process.pid}`;
    this.go(
      "build",
      "-ldflags",
      `-s -w ${flags.join(" ")}`,
      "-o",
      partial,
      "k8s.io/kubernetes/cmd/kube-apiserver",
    );
    renameSync(partial, output);
    return output;
  }

  get #stagingVersion(): string {
    return this.gitVersion.replace("v1.", "v0.");
  }

  /** k8s.io/kubernetes replaces its staging modules by folders, which a module that imports it must undo. */
  #goMod(): string {
    const upstream = readFileSync(join(this.directory("k8s.io/kubernetes"), "go.mod"), "utf8");
    const staged = [...upstream.matchAll(/(\S+) => \.\/staging/g)].map((match) => match[1]);
    return [
      "module quorate.dev/release",
      /^go .*/m.exec(upstream)![0],
      `require k8s.io/kubernetes ${this.gitVersion}`,
      ...staged.map((module) => `replace ${module} => ${module} ${this.#stagingVersion}`),
      "",
    ].join("\n");
  }
}
