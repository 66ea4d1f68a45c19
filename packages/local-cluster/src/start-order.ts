/**
 * Lets another command make a running `quorate cluster` restart failed members, through a file in the data
 * directory, which works on every platform.
 */
import { rm, writeFile } from "node:fs/promises";
import type { ClusterLayout } from "./cluster-layout.ts";

/** Requests the restart. */
export async function giveStartOrder({ startOrderFile }: ClusterLayout): Promise<void> {
  await writeFile(startOrderFile, "");
}

/** Whether a restart was requested; consumes the request. */
export function takeStartOrder({ startOrderFile }: ClusterLayout): Promise<boolean> {
  return rm(startOrderFile).then(
    () => true,
    () => false,
  );
}
