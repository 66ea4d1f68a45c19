/**
 * AVA's configuration under `npm test`. AVA starts a process for each test file, and a process spends about a
 * second on loading AVA and our sources. So a package's files are run in groups, one process a group.
 */
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

const FOLDER = ".test-groups";
const GROUP_FILES_MAX = 12;
const RUNS_ALONE = /^\/\/ Runs in its own process: /m;
const RUN_FILES = new URL("run-files.mjs", import.meta.url);
const USE_BUILD = new URL("use-build.mjs", import.meta.url);
/** In turbo.json their tests depend on the build. */
const USES_BUILD = ["@quorate/bench", "@quorate/e2e", "quorate"];

function writeGroup(projectDir, name, files) {
  const paths = JSON.stringify(files.map((file) => join(projectDir, file)));
  const entry = `${FOLDER}/${name}.test.ts`;
  const code = `import { runFiles } from "${RUN_FILES}";\nawait runFiles(${paths});\n`;
  writeFileSync(join(projectDir, entry), code);
  return entry;
}

export default function configure({ projectDir }) {
  const read = (file) => readFileSync(join(projectDir, file), "utf8");
  const { name, ava: own } = JSON.parse(read("package.json"));
  const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} --import=${USE_BUILD}`;
  const ava = USES_BUILD.includes(name) ? { ...own, environmentVariables: { NODE_OPTIONS } } : own;
  if (basename(dirname(projectDir)) !== "packages") return ava;

  const files = globSync(ava.files, { cwd: projectDir }).sort();
  const alone = files.filter((file) => RUNS_ALONE.test(read(file)));
  const grouped = files.filter((file) => !alone.includes(file));
  if (grouped.length < 2) return ava;

  rmSync(join(projectDir, FOLDER), { recursive: true, force: true });
  mkdirSync(join(projectDir, FOLDER));
  const count = Math.ceil(grouped.length / GROUP_FILES_MAX);
  const groups = Object.entries(Object.groupBy(grouped, (_, index) => index % count));
  return { ...ava, files: [...groups.map((group) => writeGroup(projectDir, ...group)), ...alone] };
}
