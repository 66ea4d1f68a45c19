/** The flags with which a command selects the cluster whose Kubernetes API it uses. */
import type { ClusterFlags, FoundCluster } from "@quorate/client/find-cluster";
import { withKubeconfigFlags } from "@quorate/local-cluster/kubeconfig-flags";
import type { Command } from "commander";

export type { ClusterFlags };

/** Declares --kubeconfig, --context and --data-dir. */
export function withClusterFlags(command: Command): Command {
  return withKubeconfigFlags(command).option(
    "--data-dir <folder>",
    "data directory of a cluster on this machine, in place of --kubeconfig",
  );
}

/** The cluster that the flags and the environment select. Loads the client only when a command runs. */
export async function clusterOf(flags: ClusterFlags): Promise<FoundCluster> {
  return (await import("@quorate/client/find-cluster")).findCluster(flags);
}
