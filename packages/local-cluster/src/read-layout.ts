/** The cluster that a folder holds, read from its own file. */
import { stat } from "node:fs/promises";
import { readClusterFile } from "./cluster-file.ts";
import { type ClusterLayout, layOut } from "./cluster-layout.ts";

/** Undefined where `quorate cluster` has made none there. */
export async function readLayout(dataDirectory: string): Promise<ClusterLayout | undefined> {
  const { clusterFile } = layOut({ dataDirectory, members: 1, basePort: 1 });
  if (!(await stat(clusterFile).catch(() => undefined))) return undefined;
  return layOut({ dataDirectory, ...(await readClusterFile(clusterFile, {})) });
}
