/**
 * The coverage counters of recordings, kept as Go's text profiles in the user's cache folder. kube-apiserver
 * writes them when it exits, so the files that shared a server share its counters.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { CACHE, type CaseFile } from "./case-file.ts";

/** A basic block of kube-apiserver. */
export interface Block {
  /** Within k8s.io/kubernetes. */
  readonly file: string;
  readonly firstLine: number;
  readonly lastLine: number;
  readonly statements: number;
  isReached: boolean;
}

const pathOf = ({ name }: CaseFile) => join(CACHE, `${name.replaceAll("/", ".")}.gz`);

/** Keeps what a server wrote into `folder` as the counters of these files. */
export async function keepCounters(folder: string, files: readonly CaseFile[]): Promise<void> {
  if (!readdirSync(folder).some((name) => name.startsWith("covcounters."))) {
    console.log("kube-apiserver wrote no coverage counters");
    return;
  }
  const text = join(folder, "profile.txt");
  await promisify(execFile)("go", ["tool", "covdata", "textfmt", `-i=${folder}`, `-o=${text}`]);
  const profile = gzipSync(readFileSync(text));
  mkdirSync(CACHE, { recursive: true });
  for (const file of files) writeFileSync(pathOf(file), profile);
}

/** All blocks, merged over the last recording of each file; `missing` are the files without counters. */
export function readCounters(files: readonly CaseFile[]): { blocks: Block[]; missing: string[] } {
  const blocks = new Map<string, Block>();
  const kept = files.filter((file) => existsSync(pathOf(file)));
  for (const profile of new Set(kept.map((file) => readFileSync(pathOf(file), "latin1")))) {
    const text = gunzipSync(Buffer.from(profile, "latin1")).toString();
    const lines = text.matchAll(/^k8s\.io\/kubernetes\/((.+):(\d+)\.\d+,(\d+)\.\d+) (\d+) (\d+)$/gm);
    for (const [, place = "", file = "", first, last, statements, count] of lines) {
      const isReached = count !== "0" || (blocks.get(place)?.isReached ?? false);
      const size = { firstLine: Number(first), lastLine: Number(last), statements: Number(statements) };
      blocks.set(place, { file, ...size, isReached });
    }
  }
  const missing = files.filter((file) => !kept.includes(file)).map(({ name }) => name);
  return { blocks: [...blocks.values()], missing };
}
