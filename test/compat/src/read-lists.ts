/** The checked-in lists of exceptions: a folder with one JSON array for each group of cases. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { HOME } from "./case-file.ts";

/** The entries of all files; throws for one without a reason. */
export function readLists<Entry extends { readonly reason: string }>(folder: string): Entry[] {
  return readdirSync(join(HOME, folder)).flatMap((name) => {
    const entries = JSON.parse(readFileSync(join(HOME, folder, name), "utf8")) as Entry[];
    if (entries.some(({ reason }) => !reason)) throw new Error(`${folder}/${name}: an entry has no reason`);
    return entries;
  });
}
