/**
 * How another command asks a running `quorate cluster` to start members again that could not run: by a file
 * in the data directory, which works wherever the members do.
 */
import { rm, writeFile } from "node:fs/promises";
import type { ClusterLayout } from "./cluster-layout.ts";

/** Asks for it. */
export async function giveStartOrder({ startOrderFile }: ClusterLayout): Promise<void> {
  await writeFile(startOrderFile, "");
}

/** Whether it was asked for; the order is gone afterwards. */
export function takeStartOrder({ startOrderFile }: ClusterLayout): Promise<boolean> {
  return rm(startOrderFile).then(
    () => true,
    () => false,
  );
}
