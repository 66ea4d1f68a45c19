/**
 * kube-apiserver's outcomes for a case file, as gzipped JSON lines in `recordings/<release>/`. Each line has
 * a hash of its request and of the profile, so that a recording is never compared with other requests.
 * Releases other than the default one have only the lines that differ from its lines, each after its index.
 */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { KUBERNETES_VERSION } from "@quorate/base/kubernetes-version";
import { type CaseFile, HOME } from "./case-file.ts";
import { parseExact, stringifyExact } from "./exact-json.ts";
import type { Outcome } from "./outcome.ts";
import { profileName } from "./profile.ts";
import type { Step } from "./step.ts";

/** The folder of a release's recordings, such as `1.37`. */
export function recordingsOf(release: string): string {
  return join(HOME, "recordings", release);
}

const OF_DEFAULT = recordingsOf(KUBERNETES_VERSION);

function hashOf({ profile }: CaseFile, { title: _, changes, ...request }: Step): string {
  const text = stringifyExact([profileName(profile), request, changes && Object.entries(changes)]);
  return hash("sha256", text).slice(0, 6);
}

/** Leaves the file untouched if it has the same text. */
function writeLines(path: string, lines: readonly string[]): void {
  const text = lines.map((line) => `${line}\n`).join("");
  if (existsSync(path) && gunzipSync(readFileSync(path)).toString() === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, gzipSync(text, { level: 9 }));
}

function readLines(folder: string, file: CaseFile): string[] {
  const path = join(folder, `${file.name}.jsonl.gz`);
  if (!existsSync(path)) throw new Error(`${file.name} has no recording: ${fixFor(folder, file)}`);
  return gunzipSync(readFileSync(path)).toString().trimEnd().split("\n");
}

function fixFor(folder: string, file: CaseFile): string {
  const release = isDifferences(folder) ? `--release ${basename(folder)} ` : "";
  return `run "npm run compat -- record ${release}${file.name}"`;
}

function isDifferences(folder: string): boolean {
  return folder !== OF_DEFAULT && dirname(folder) === dirname(OF_DEFAULT);
}

/** The first line of a recording of differences: a hash of the lines that it differs from. */
function headerOf(base: readonly string[]): string {
  return hash("sha256", base.join()).slice(0, 12);
}

/** A release other than the default one needs the default one's recording of the file. */
export function writeRecording(folder: string, file: CaseFile, outcomes: readonly Outcome[]): void {
  const lines = file.steps.map((step, index) =>
    stringifyExact({ request: hashOf(file, step), ...outcomes[index] }),
  );
  const path = join(folder, `${file.name}.jsonl.gz`);
  if (!isDifferences(folder)) {
    writeLines(path, lines);
    return;
  }
  const base = readLines(OF_DEFAULT, file);
  const differing = lines.flatMap((line, index) => (line === base[index] ? [] : `${index} ${line}`));
  writeLines(path, [headerOf(base), ...differing]);
}

/** Throws if there is none, or if the file's requests have changed since. */
export function readRecording(folder: string, file: CaseFile): Outcome[] {
  const fail = (from: string) =>
    new Error(`the recording of ${file.name} is stale${from}: ${fixFor(folder, file)}`);
  const lines = readLines(isDifferences(folder) ? OF_DEFAULT : folder, file);
  if (isDifferences(folder)) {
    const [header, ...differing] = readLines(folder, file);
    if (header !== headerOf(lines)) throw fail("");
    for (const line of differing) lines[Number.parseInt(line, 10)] = line.slice(line.indexOf(" ") + 1);
  }
  const outcomes = lines.map((line) => parseExact(line) as Outcome & { request: string });
  const stale = file.steps.find((step, index) => outcomes[index]?.request !== hashOf(file, step));
  if (stale) throw fail(` from "${stale.title}" on`);
  return outcomes;
}

/** Whether the file has a recording that is not stale. */
export function isRecorded(folder: string, file: CaseFile): boolean {
  try {
    readRecording(folder, file);
    return true;
  } catch {
    return false;
  }
}
