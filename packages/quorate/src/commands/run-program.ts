/** Runs the command that the arguments name; commander reports usage errors, once. */

import { isClusterMember, reportToParent } from "@quorate/host/member-report";
import { CommanderError } from "commander";
import { makeProgram } from "./program.ts";

const USAGE = 2;

/** `words` are the arguments after `quorate`. */
export async function runProgram(words: readonly string[]): Promise<void> {
  const program = await makeProgram(words[0], words.slice(1));
  try {
    await program.parseAsync(words, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // Help that was asked for is no failure.
    process.exitCode = error.exitCode === 0 ? 0 : USAGE;
    if (error.exitCode === 0 || !isClusterMember()) return;
    await reportToParent({ event: "failed", code: "BAD_FLAGS", message: error.message });
    process.disconnect?.();
  }
}
