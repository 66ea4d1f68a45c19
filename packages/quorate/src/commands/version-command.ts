/** `quorate version`: what this is, and which versions of the references it behaves like. */

import { versions, versionText } from "@quorate/host/version";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";

/** The command with its flags. */
export function versionCommand(): Command {
  return new Command("version")
    .description("say which version this is")
    .addOption(outputOption("text"))
    .action(({ output }: { readonly output: OutputForm }) => printOutput(versions(), output, versionText));
}
