/**
 * `npm run coverage [FOLDER...]`: runs the suites of these folders (default: of all packages, and test/e2e)
 * under V8's coverage, and prints for each package how many of its lines, functions and branches ran. A
 * process that a test kills leaves no counts. The report for each file is in coverage/index.html.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

const MEASURES = ["lines", "functions", "branches"] as const;
type Counts = Record<(typeof MEASURES)[number], { total: number; covered: number }>;

const ROOT = fileURLToPath(new URL("../", import.meta.url));
const REPORT = join(ROOT, "coverage");
const BIN = join(ROOT, "node_modules", ".bin");
const PATH = [dirname(process.execPath), BIN, process.env["PATH"]].join(delimiter);

const packages = readdirSync(join(ROOT, "packages")).map((name) => `packages/${name}`);
const given = process.argv.slice(2).map((folder) => folder.replace(/\/$/, ""));
const hasTests = (folder: string) => existsSync(join(ROOT, folder, "test"));
const unknown = given.find((folder) => !hasTests(folder));
if (unknown !== undefined) {
  process.stderr.write(`${unknown} has no tests: name a folder like packages/raft\n`);
  process.exit(2);
}

rmSync(REPORT, { recursive: true, force: true });
const env = { ...process.env, PATH, NODE_V8_COVERAGE: join(REPORT, "tmp") };
for (const folder of given.length > 0 ? given : [...packages.filter(hasTests), "test/e2e"]) {
  process.stderr.write(`running the tests of ${folder}\n`);
  const { status } = spawnSync(join(BIN, "ava"), ["--timeout=10m"], {
    cwd: join(ROOT, folder),
    env,
    stdio: "ignore",
  });
  if (status === 0) continue;
  process.stderr.write(`tests of ${folder} have failed; what they ran is counted\n`);
  process.exitCode = 1;
}

const shown = given.some((folder) => packages.includes(folder)) ? given : packages;
const c8 = join(dirname(createRequire(import.meta.url).resolve("c8")), "bin", "c8.js");
const options = [
  "report",
  "--all",
  "--merge-async",
  "--reporter=json-summary",
  "--reporter=html",
  "--exclude=**/contract/**",
];
const includes = shown.map((folder) => `--include=${folder}/src/**/*.ts`);
spawnSync(process.execPath, [c8, ...options, ...includes], { cwd: ROOT, stdio: "inherit" });

const summary: Record<string, Counts> = JSON.parse(
  readFileSync(join(REPORT, "coverage-summary.json"), "utf8"),
);
const { total, ...files } = summary;
const byPackage = Map.groupBy(Object.entries(files), ([file]) => relative(ROOT, file).split(sep)[1]!);

function printRow(name: string, cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(18)}${cells.map((cell) => cell.padStart(11)).join("")}\n`);
}

function percentages(all: readonly Counts[]): string[] {
  return MEASURES.map((measure) => {
    const sum = (part: "total" | "covered") => all.reduce((count, one) => count + one[measure][part], 0);
    return `${((100 * sum("covered")) / Math.max(1, sum("total"))).toFixed(1)} %`;
  });
}

printRow("package", MEASURES);
for (const [name, entries] of byPackage) printRow(name, percentages(entries.map(([, counts]) => counts)));
printRow("all", percentages([total!]));
