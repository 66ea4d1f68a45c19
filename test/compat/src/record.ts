/** Plays case files against a real kube-apiserver and writes their recordings. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type EffectiveVersion, KUBERNETES_VERSION, versionText } from "@quorate/base/kubernetes-version";
import { byProfile, type CaseFile } from "./case-file.ts";
import { keepCounters } from "./coverage-counters.ts";
import type { Outcome } from "./outcome.ts";
import { Player } from "./player.ts";
import { recordingsOf, writeRecording } from "./recording.ts";
import { type Programs, startKubeApiserver } from "./start-kube-apiserver.ts";
import { profileFor, targetName } from "./target.ts";

/** A set-up that kube-apiserver rejects is a mistake in the case file: its cases would compare only 404s. */
function report({ name, steps }: CaseFile, outcomes: readonly Outcome[], needsSetUp: boolean): boolean {
  const codes = outcomes.filter((_, index) => !steps[index]!.quiet).map(({ code }) => code);
  const counts = [...Map.groupBy(codes.sort(), (code) => code)].map(
    ([code, all]) => `${all.length} x ${code}`,
  );
  console.log(`${name}: ${counts.join(", ")}`);
  if (!needsSetUp) return true;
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

async function checkRelease(player: Player, release: number): Promise<void> {
  const [version] = await player.play([{ title: "version", method: "GET", path: "/version" }]);
  const { minor } = version!.object as { minor: string };
  if (Number(minor) === release) return;
  throw new Error(
    `this kube-apiserver is 1.${minor}, not ${versionText(release)}: name another with --apiserver`,
  );
}

/**
 * Starts one kube-apiserver for each profile. Without `folder` it replaces the committed recordings of
 * `version`. Resolves with whether every set-up succeeded; other releases may lack what a set-up needs.
 */
export async function record(
  files: readonly CaseFile[],
  programs: Programs,
  version: EffectiveVersion,
  folder?: string,
): Promise<boolean> {
  const isDefault = targetName(version) === KUBERNETES_VERSION;
  let isSound = true;
  for (const group of byProfile(files)) {
    const counters = await mkdtemp(join(tmpdir(), "quorate-compat-counters-"));
    const server = await startKubeApiserver(await profileFor(group[0]!.profile, version), programs, counters);
    const player = new Player(server, true);
    try {
      await checkRelease(player, version.release);
      const target = folder ?? recordingsOf(targetName(version));
      for (const file of group) {
        const outcomes = await player.play(file.steps);
        writeRecording(target, file, outcomes);
        isSound = report(file, outcomes, isDefault) && isSound;
      }
    } finally {
      player.close();
      await server.stop();
    }
    if (folder === undefined && isDefault) await keepCounters(counters, group);
    await rm(counters, { recursive: true, force: true });
  }
  return isSound;
}
