/** The flags that choose the served API, for the commands that start API servers of their own. */
import { sparseList } from "@quorate/server/flag-values";
import type { ServedApiFlags } from "@quorate/server/read-served-api";
import type { Command } from "commander";

/** Adds the flags to a command; `versionHelp` describes --kubernetes-version. */
export function addServedApiOptions(
  command: Command,
  versionHelp = "the Kubernetes release to be, such as 1.35",
): Command {
  return command
    .option("--kubernetes-version <version>", `${versionHelp} (default: 1.37)`)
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
export function servedApiArgs(flags: ServedApiFlags): string[] {
  const { kubernetesVersion, featureGates = [], runtimeConfig = [] } = flags;
  return [
    ...(kubernetesVersion ? [`--kubernetes-version=${kubernetesVersion}`] : []),
    ...featureGates.map((pair) => `--feature-gates=${pair}`),
    ...runtimeConfig.map((pair) => `--runtime-config=${pair}`),
  ];
}
