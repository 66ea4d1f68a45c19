/** `--feature-gates` and `--runtime-config` of the commands that start API servers of their own. */
import { sparseList } from "@quorate/server/flag-values";
import type { ServedApiFlags } from "@quorate/server/read-served-api";
import type { Command } from "commander";

/** Adds both flags to a command. */
export function addServedApiOptions(command: Command): Command {
  return command
    .option(
      "--feature-gates <list>",
      "Kubernetes feature gates: Name=true,Other=false, AllAlpha=true",
      sparseList,
    )
    .option(
      "--runtime-config <list>",
      "API versions to enable or disable: api/beta=true, batch/v1=false",
      sparseList,
    );
}

/** The same as arguments of `quorate serve`. */
export function servedApiArgs({ featureGates = [], runtimeConfig = [] }: ServedApiFlags): string[] {
  return [
    ...featureGates.map((pair) => `--feature-gates=${pair}`),
    ...runtimeConfig.map((pair) => `--runtime-config=${pair}`),
  ];
}
