/** Replays case files on Quorate and compares the outcomes with a recording. */
import { messageOf } from "@quorate/base";
import { DEFAULT_VERSION, KUBERNETES } from "@quorate/base/kubernetes-version";
import { byProfile, type CaseFile } from "./case-file.ts";
import { ASPECTS, compare, type Difference } from "./compare.ts";
import type { Outcome } from "./outcome.ts";
import { Player } from "./player.ts";
import { readLists } from "./read-lists.ts";
import { readRecording } from "./recording.ts";
import { startQuorate } from "./start-quorate.ts";
import { profileFor, targetName } from "./target.ts";

/** A difference in one step. */
export interface Finding extends Difference {
  /** `<file>: <title>`. */
  readonly name: string;
  /** Set if it is a documented difference. */
  readonly reason?: string;
}

/** The result of one case file. */
export interface FileResult {
  readonly name: string;
  /** The number of steps, set-up not counted. */
  readonly compared: number;
  /** Of these, the steps whose resource kube-apiserver does not serve. */
  readonly unserved: number;
  readonly findings: readonly Finding[];
  /** Why it could not be replayed. */
  readonly error?: string;
}

const DOCUMENTED = readLists<{ release?: string; case?: string; diff?: string; reason: string }>(
  "differences",
).map((entry) => ({
  release: new RegExp(entry.release ?? ""),
  name: new RegExp(entry.case ?? ""),
  diff: new RegExp(entry.diff ?? ""),
  reason: entry.reason,
}));

function isUnserved({ code, message, object }: Outcome): boolean {
  return code === 404 && /could not find the requested resource|page not found/.test(`${message ?? object}`);
}

/**
 * Deviation: earlier releases validate an update twice and list its errors twice; Quorate lists them once.
 */
function withoutRepeats(outcome: Outcome): Outcome {
  const causes = outcome.causes && [
    ...new Map(outcome.causes.map((cause) => [cause.join(), cause])).values(),
  ];
  return { ...outcome, causes };
}

function findingsOf(
  file: CaseFile,
  want: readonly Outcome[],
  got: readonly Outcome[],
  target: string,
): Finding[] {
  const documented = DOCUMENTED.filter(({ release }) => release.test(target));
  return file.steps.flatMap((step, index) => {
    const differences = compare(want[index]!, got[index]!);
    if (differences.length === 0) return [];
    const next = step.quiet && file.steps.slice(index).find(({ quiet }) => !quiet);
    const name = `${file.name}: ${step.title}${next ? `, before ${next.title}` : ""}`;
    return differences.map((difference) => {
      const text = `${difference.aspect}: ${difference.lines.join("\n")}`;
      const reason = documented.find((one) => one.name.test(name) && one.diff.test(text))?.reason;
      return { ...difference, name, reason };
    });
  });
}

/** Starts one server for each profile. `recordings` is the folder to compare with. */
export async function check(
  files: readonly CaseFile[],
  recordings: string,
  version = DEFAULT_VERSION,
): Promise<FileResult[]> {
  const results: FileResult[] = [];
  for (const group of byProfile(files)) {
    const server = await startQuorate(await profileFor(group[0]!.profile, version), version.release);
    const player = new Player(server, false);
    for (const file of group) {
      const { name, steps } = file;
      try {
        const comparable = (all: Outcome[]) =>
          version.release < KUBERNETES.minor ? all.map(withoutRepeats) : all;
        const want = comparable(readRecording(recordings, file));
        const findings = findingsOf(file, want, comparable(await player.play(steps)), targetName(version));
        const unserved = steps.filter(({ quiet }, index) => !quiet && isUnserved(want[index]!)).length;
        results.push({ name, compared: steps.filter(({ quiet }) => !quiet).length, unserved, findings });
      } catch (error) {
        results.push({ name, compared: 0, unserved: 0, findings: [], error: `${name}: ${messageOf(error)}` });
      }
    }
    player.close();
    await server.stop();
  }
  return results;
}

/** What fails a check: all that is not documented, except the wording of messages. */
export function isFailure({ aspect, reason }: Finding): boolean {
  return reason === undefined && aspect !== "message";
}

/** A finding as text, with at most `linesMax` lines of at most `columnsMax` characters. */
export function describe({ name, aspect, lines }: Finding, linesMax = 6, columnsMax = 330): string {
  const shown = lines.slice(0, linesMax).map((line) => `  ${line.slice(0, columnsMax)}`);
  const more = lines.length > linesMax ? [`  and ${lines.length - linesMax} more`] : [];
  return [`[${aspect}] ${name}`, ...shown, ...more].join("\n");
}

/** The share of steps that agree, by aspect. */
export function totalsOf(results: readonly FileResult[]): string {
  const steps = results.reduce((sum, { compared }) => sum + compared, 0);
  const findings = results.flatMap((result) => result.findings);
  const rows = ASPECTS.map((aspect) => {
    const all = findings.filter((finding) => finding.aspect === aspect);
    const open = all.filter(({ reason }) => reason === undefined).length;
    const share = (Math.floor(10_000 * (1 - open / Math.max(steps, 1))) / 100).toFixed(2);
    return `${aspect.padEnd(9)}${share.padStart(6)} %  ${open} differ, ${all.length - open} documented`;
  });
  const unserved = results.reduce((sum, result) => sum + result.unserved, 0);
  return [
    `${steps} steps in ${results.length} files, ${unserved} of them to paths that are not served`,
    ...rows,
  ].join("\n");
}
