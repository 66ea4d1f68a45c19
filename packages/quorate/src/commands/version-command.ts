/** `quorate version`: Quorate's version, and the Kubernetes and etcd versions that it is compatible with. */

import { versions, versionText } from "@quorate/host/version";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";

/** The command with its flags. */
export function versionCommand(): Command {
  return new Command("version")
    .description("show the version")
    .addOption(outputOption("text"))
    .action(({ output }: { readonly output: OutputForm }) => printOutput(versions(), output, versionText));
}
