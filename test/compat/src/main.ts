/** `npm run compat`: records, checks, and reports coverage. README.md describes the commands. */
import { join } from "node:path";
import { messageOf } from "@quorate/base";
import { gitVersionOf, KUBERNETES_VERSION } from "@quorate/base/kubernetes-version";
import { Command, InvalidArgumentError } from "commander";
import { CACHE, type CaseFile, loadCaseFiles } from "./case-file.ts";
import { printCoverage } from "./coverage.ts";
import { stringifyExact } from "./exact-json.ts";
import { record } from "./record.ts";
import { isRecorded, readRecording, recordingsOf } from "./recording.ts";
import { findPrograms } from "./start-kube-apiserver.ts";
import { canRun, readTarget } from "./target.ts";

interface RecordFlags {
  readonly release: string;
  readonly apiserver?: string;
}

interface CheckFlags extends RecordFlags {
  readonly seed?: number;
  readonly scale: number;
  readonly max: number;
  readonly messages: boolean;
  readonly full?: boolean;
  readonly grep?: string;
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("it must be a whole number");
  return Number(text);
}

/** Leaves out the files whose flags the release's kube-apiserver can't run with, and names them. */
async function runnable(files: readonly CaseFile[], { release }: RecordFlags): Promise<CaseFile[]> {
  const version = await readTarget(release);
  const left = files.filter(({ profile }) => !canRun(profile, version)).map(({ name }) => name);
  if (left.length > 0) console.log(`left out, as emulation allows no alpha gates: ${left.join(", ")}`);
  return files.filter(({ name }) => !left.includes(name));
}

async function printCheck(files: readonly CaseFile[], recordings: string, flags: CheckFlags): Promise<void> {
  const { check, describe, isFailure, totalsOf } = await import("./check.ts");
  const results = await check(files, recordings, await readTarget(flags.release));
  const open = results
    .flatMap(({ findings }) => findings)
    .filter(({ reason, aspect }) => reason === undefined && (flags.messages || aspect !== "message"));
  const matching = open.filter((one) => new RegExp(flags.grep ?? "").test(describe(one, Infinity, Infinity)));
  const alike = [...Map.groupBy(matching, ({ lines }) => lines.join()).values()];
  for (const [first, ...others] of alike.slice(0, flags.max)) {
    console.log(flags.full ? describe(first!, Infinity, Infinity) : describe(first!));
    if (others.length > 0) console.log(`  (the same in ${others.length} more steps)`);
  }
  if (alike.length > flags.max) console.log(`${alike.length - flags.max} more differences: raise --max`);
  for (const { error } of results) if (error) console.log(`ERROR ${error}`);
  console.log(totalsOf(results));
  if (open.some(isFailure) || results.some(({ error }) => error)) process.exitCode = 1;
}

async function recordFiles(
  files: readonly CaseFile[],
  flags: RecordFlags,
  folder?: string,
): Promise<boolean> {
  const version = await readTarget(flags.release);
  return record(files, await findPrograms(gitVersionOf(version.release), flags.apiserver), version, folder);
}

async function runCheck(filters: string[], flags: CheckFlags): Promise<void> {
  const { seed, scale } = flags;
  if (seed === undefined)
    return printCheck(
      await runnable(await loadCaseFiles(filters), flags),
      recordingsOf(flags.release),
      flags,
    );
  const generated = await loadCaseFiles(filters.length === 0 ? ["generated"] : filters, { seed, scale });
  const files = await runnable(generated, flags);
  const folder = join(CACHE, "seeds", `${flags.release}-${seed}-${scale}`);
  const missing = files.filter((file) => !isRecorded(folder, file));
  if (missing.length > 0) await recordFiles(missing, flags, folder);
  await printCheck(files, folder, flags);
}

async function runRecord(filters: string[], flags: RecordFlags): Promise<void> {
  const files = await runnable(await loadCaseFiles(filters), flags);
  if (!(await recordFiles(files, flags))) process.exitCode = 1;
}

async function runShow(filter: string, title: string | undefined, flags: { release: string }): Promise<void> {
  for (const file of await loadCaseFiles([filter])) {
    for (const [index, outcome] of readRecording(recordingsOf(flags.release), file).entries()) {
      const step = file.steps[index]!;
      if (step.quiet || !new RegExp(title ?? "").test(step.title)) continue;
      const brief = `${outcome.code} ${step.title}: ${outcome.message ?? outcome.warnings ?? ""}`.slice(
        0,
        220,
      );
      console.log(title === undefined ? brief : `${stringifyExact(step)}\n  ${stringifyExact(outcome)}`);
    }
  }
}

const APISERVER = ["--apiserver <path>", "the kube-apiserver to run"] as const;
const RELEASE = [
  "--release <version>",
  "the release to compare, as 1.35, or 1.37-as-1.35 for an emulated one",
  KUBERNETES_VERSION,
] as const;
const program = new Command("compat").description("compare Quorate's responses with kube-apiserver's");
program
  .command("record [files...]")
  .description("record kube-apiserver's responses")
  .option(...RELEASE)
  .option(...APISERVER)
  .action(runRecord);
program
  .command("check [files...]")
  .description("replay on Quorate and print the differences")
  .option("--seed <n>", "generate other cases and compare with a live kube-apiserver", wholeNumber)
  .option("--scale <n>", "with --seed: that many times the number of cases", wholeNumber, 1)
  .option("--max <n>", "how many differences to print", wholeNumber, 60)
  .option("--grep <pattern>", "print only the differences that match")
  .option("--no-messages", "do not print differences in wording")
  .option("--full", "do not shorten differences")
  .option(...RELEASE)
  .option(...APISERVER)
  .action(runCheck);
program
  .command("show <file> [title]")
  .description("print recorded responses: all in brief, or those whose title matches in full")
  .option(...RELEASE)
  .action(runShow);
program
  .command("coverage [filter]")
  .description("print which statements of kube-apiserver the recordings reached")
  .action(async (filter?: string) => printCoverage(await loadCaseFiles([]), filter));

// Exiting runs the handlers that end kube-apiserver and etcd.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
await program.parseAsync().catch((error) => {
  console.error(`compat: ${messageOf(error)}`);
  process.exit(1);
});
