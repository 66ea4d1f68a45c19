/** Plays case files against a real kube-apiserver and writes their recordings. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { byProfile, type CaseFile } from "./case-file.ts";
import { keepCounters } from "./coverage-counters.ts";
import type { Outcome } from "./outcome.ts";
import { Player } from "./player.ts";
import { recordingsOf, writeRecording } from "./recording.ts";
import { type Programs, startKubeApiserver } from "./start-kube-apiserver.ts";

/** A set-up that kube-apiserver rejects is a mistake in the case file: its cases would compare only 404s. */
function report({ name, steps }: CaseFile, outcomes: readonly Outcome[]): boolean {
  const codes = outcomes.filter((_, index) => !steps[index]!.quiet).map(({ code }) => code);
  const counts = [...Map.groupBy(codes.sort(), (code) => code)].map(
    ([code, all]) => `${all.length} x ${code}`,
  );
  console.log(`${name}: ${counts.join(", ")}`);
  const failed = [...steps.keys()].filter((index) => steps[index]!.quiet && outcomes[index]!.code !== 200);
  for (const index of failed) {
    const { code, message, object } = outcomes[index]!;
    const next = steps.slice(index).find(({ quiet }) => !quiet)?.title ?? "the end";
    console.log(
      `  FAILED ${steps[index]!.title}, before "${next}": ${code} ${message ?? object}`.slice(0, 600),
    );
  }
  return failed.length === 0;
}

async function releaseOf(player: Player): Promise<string> {
  const [version] = await player.play([{ title: "version", method: "GET", path: "/version" }]);
  const { major, minor } = version!.object as { major: string; minor: string };
  return `${major}.${minor}`;
}

/**
 * Starts one kube-apiserver for each profile. Without `folder` it replaces the committed recordings of that
 * server's release and keeps the coverage counters. Resolves with whether every set-up succeeded.
 */
export async function record(
  files: readonly CaseFile[],
  programs: Programs,
  folder?: string,
): Promise<boolean> {
  let isSound = true;
  for (const group of byProfile(files)) {
    const counters = await mkdtemp(join(tmpdir(), "quorate-compat-counters-"));
    const server = await startKubeApiserver(group[0]!.profile, programs, counters);
    const player = new Player(server, true);
    try {
      const target = folder ?? recordingsOf(await releaseOf(player));
      for (const file of group) {
        const outcomes = await player.play(file.steps);
        writeRecording(target, file, outcomes);
        isSound = report(file, outcomes) && isSound;
      }
    } finally {
      player.close();
      await server.stop();
    }
    if (folder === undefined) await keepCounters(counters, group);
    await rm(counters, { recursive: true, force: true });
  }
  return isSound;
}
