/** kubectl's flags that select a cluster, and how they lead to the data directory of a local one. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "@quorate/base";
import type { Command } from "commander";

const DEFAULT_DATA_DIR = ".quorate";

/** The flags of `withDataDirFlags`, as the action gets them. */
export interface DataDirFlags {
  readonly dataDir: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  /** The kubeconfig that `dataDir` was derived from. */
  readonly dataDirSource?: string;
}

/** Declares --kubeconfig and --context. */
export function withKubeconfigFlags(command: Command): Command {
  return command
    .option(
      "--kubeconfig <file>",
      "kubeconfig of the cluster (default: $KUBECONFIG, .quorate/kubeconfig, ~/.kube/config)",
    )
    .option("--context <name>", "context of the kubeconfig (default: its current-context)");
}

/** Also declares --data-dir, and before the action sets its default to the directory of the kubeconfig. */
export function withDataDirFlags(command: Command): Command {
  return withKubeconfigFlags(command)
    .option("--data-dir <folder>", "data directory of a cluster on this machine (default: the kubeconfig's)")
    .hook("preAction", async () => {
      const { dataDir, kubeconfig, context, endpoints, peerUrls } = command.opts();
      if (dataDir !== undefined) return;
      command.setOptionValue("dataDir", DEFAULT_DATA_DIR);
      const isSelected = kubeconfig || context || process.env.KUBECONFIG;
      if (endpoints || peerUrls || (!isSelected && existsSync(DEFAULT_DATA_DIR))) return;
      const { findCluster } = await import("@quorate/client/find-cluster");
      const found = await findCluster({ kubeconfig, context }).catch((error: unknown) => {
        if (isSelected || !hasCode(error, "CLUSTER_NOT_FOUND")) throw error;
      });
      if (!found) return;
      // A copy of the local cluster's kubeconfig, or a user's, has the same CA and servers.
      const local = await findCluster({ dataDir: DEFAULT_DATA_DIR }).catch(() => undefined);
      const isLocal = local?.endpoint.ca === found.endpoint.ca && local?.urls.includes(found.endpoint.url);
      if (isLocal && !existsSync(join(dirname(found.file), "pki"))) return;
      command.setOptionValue("dataDir", dirname(found.file)).setOptionValue("dataDirSource", found.file);
    });
}

/** For errors: the data directory, and how it was chosen. */
export function describeDataDir({ dataDir, dataDirSource }: DataDirFlags): string {
  return dataDirSource === undefined ? dataDir : `the directory of the kubeconfig ${dataDirSource}`;
}
