/**
 * kube-apiserver's outcomes for a case file, as gzipped JSON lines in `recordings/<release>/`. Each line has
 * a hash of its request and of the profile, so that a recording is never compared with other requests.
 */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { type CaseFile, HOME } from "./case-file.ts";
import { parseExact, stringifyExact } from "./exact-json.ts";
import type { Outcome } from "./outcome.ts";
import { profileName } from "./profile.ts";
import type { Step } from "./step.ts";

/** The folder of a release's recordings, such as `1.37`. */
export function recordingsOf(release: string): string {
  return join(HOME, "recordings", release);
}

function hashOf({ profile }: CaseFile, { title: _, changes, ...request }: Step): string {
  const text = stringifyExact([profileName(profile), request, changes && Object.entries(changes)]);
  return hash("sha256", text).slice(0, 6);
}

/** Leaves the file untouched if it has the same outcomes. */
export function writeRecording(folder: string, file: CaseFile, outcomes: readonly Outcome[]): void {
  const path = join(folder, `${file.name}.jsonl.gz`);
  const text = file.steps
    .map((step, index) => `${stringifyExact({ request: hashOf(file, step), ...outcomes[index] })}\n`)
    .join("");
  if (existsSync(path) && gunzipSync(readFileSync(path)).toString() === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, gzipSync(text, { level: 9 }));
}

/** Throws if there is none, or if the file's requests have changed since. */
export function readRecording(folder: string, file: CaseFile): Outcome[] {
  const path = join(folder, `${file.name}.jsonl.gz`);
  const fix = `run "npm run compat -- record ${file.name}"`;
  if (!existsSync(path)) throw new Error(`${file.name} has no recording: ${fix}`);
  const lines = gunzipSync(readFileSync(path)).toString().trimEnd().split("\n");
  const outcomes = lines.map((line) => parseExact(line) as Outcome & { request: string });
  const stale = file.steps.find((step, index) => outcomes[index]?.request !== hashOf(file, step));
  if (stale) throw new Error(`the recording of ${file.name} is stale from "${stale.title}" on: ${fix}`);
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
