/**
 * `npm test`: types, format and lint, and through turbo the tidy test and all suites. Output passes through;
 * the last line is `N passed, N failed, N skipped`, summed over all suites, and the exit code agrees.
 * Tests that need etcd or kube-apiserver are skipped where these are not on PATH; `--reference` builds both.
 */
import { spawn, spawnSync } from "node:child_process";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs, stripVTControlCharacters } from "node:util";
import { checkOwnNode, fail, installMissing, PROJECT_NODE, ROOT } from "./install-missing.mjs";
import { TestCount } from "./test-count.mjs";

checkOwnNode();
await installMissing();

/** Builds etcd and kube-apiserver where that has not been done yet; gives their folder. */
function buildReferenceServers() {
  const script = join(ROOT, "bench", "src", "build-servers.ts");
  const built = spawnSync(PROJECT_NODE, [script], { stdio: ["ignore", "pipe", "inherit"], encoding: "utf8" });
  return built.status === 0 ? built.stdout.trim() : fail("etcd and kube-apiserver could not be built");
}

const { values: flags } = parseArgs({ options: { reference: { type: "boolean" } } });
const REFERENCES = flags.reference ? [buildReferenceServers()] : [];
const BIN = join(ROOT, "node_modules", ".bin");
const RESOLVE_SOURCES = new URL("resolve-sources.mjs", import.meta.url);
const ENVIRONMENT = {
  ...process.env,
  PATH: [dirname(PROJECT_NODE), BIN, ...REFERENCES, process.env["PATH"]].join(delimiter),
  // Every test file is a process, which would strip the types of the same hundreds of files again.
  NODE_COMPILE_CACHE: join(ROOT, "node_modules", ".cache", "quorate-compiled"),
  NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${RESOLVE_SOURCES}`,
  ...(flags.reference && { TEST_ALL: "1" }),
  TURBO_TELEMETRY_DISABLED: "1",
  TURBO_NO_UPDATE_NOTIFIER: "1",
  DO_NOT_TRACK: "1",
};
const children = new Set();

/** Runs a program of node_modules/.bin, hands its output on line by line, resolves with its exit code. */
function run(program, args, onLine) {
  const windows = process.platform === "win32";
  const child = spawn(join(BIN, windows ? `${program}.cmd` : program), args, {
    cwd: ROOT,
    env: ENVIRONMENT,
    stdio: ["ignore", "pipe", "pipe"],
    shell: windows,
  });
  children.add(child);
  for (const stream of [child.stdout, child.stderr]) {
    createInterface({ input: stream, crlfDelay: Number.POSITIVE_INFINITY }).on("line", onLine);
  }
  return new Promise((resolve) => {
    child.once("error", (error) => {
      onLine(`${program}: ${error.message}`);
      resolve(1);
    });
    child.once("close", (code) => {
      children.delete(child);
      resolve(code ?? 1);
    });
  });
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
  process.once(signal, () => {
    for (const child of children) child.kill(signal);
    process.exitCode = 1;
  });
}

const count = new TestCount();

function print(line) {
  process.stdout.write(`${line}\n`);
}

function printAndCount(line) {
  print(line);
  count.readLine(stripVTControlCharacters(line));
}

/** Prints the output when the program has ended. */
async function check(title, program, ...args) {
  const lines = [];
  const exitCode = await run(program, args, (line) => lines.push(line));
  print([`\n== ${title}`, ...lines].join("\n"));
  count.add(title, exitCode);
}

// These run beside the build, which uses one core.
const checks = [
  check("types", "tsc", "--noEmit", "-p", "tsconfig.json"),
  check("format and lint", "biome", "check", "--error-on-warnings"),
];

// In turbo.json all suites but test/e2e wait for the tidy test, so that one starts first: it is the longest,
// and leaves a core idle if it runs last.
count.startRun();
const turbo = [
  "run",
  "test",
  "--concurrency=2",
  "--continue",
  "--force",
  "--no-daemon",
  "--no-update-notifier",
  "--output-logs=full",
  "--log-order=grouped",
  "--log-prefix=none",
  "--",
  `--config=${join(ROOT, "scripts", "test-groups", "ava-config.mjs")}`,
];
count.endRun(await run("turbo", turbo, printAndCount));
await Promise.all(checks);

print(`\n${count.summary().join("\n")}`);
process.exitCode = count.failed === 0 && count.passed > 0 ? 0 : 1;
