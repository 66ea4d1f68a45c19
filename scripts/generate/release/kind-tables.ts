/** The tables that the Go program in `../kinds` writes, read back. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import { readLifecycle, readResourceGates } from "../gates/read-resources.ts";

/** A row of resources.json, with what `withAvailability` adds. */
export interface ResourceRow {
  readonly resource: string;
  readonly kind: string;
  readonly storageVersion?: string | undefined;
  readonly subresources?: readonly { readonly name: string }[];
  readonly gate?: string;
  readonly lifecycle?: readonly number[];
}

/** A version of a group with its resources. */
export interface VersionRow {
  readonly group: string;
  readonly version: string;
  readonly resources: readonly ResourceRow[];
}

/** types.json, resources.json and descriptions.json of one release. */
export interface KindTables {
  readonly types: Record<string, string>;
  readonly kinds: Record<string, Record<string, string>>;
  readonly versions: readonly VersionRow[];
  readonly descriptions: { texts: string[]; types: Record<string, string>; leaves: Record<string, unknown> };
}

/** The parsed content of a file. */
export function readJson<Content>(...path: string[]): Content {
  return JSON.parse(readFileSync(join(...path), "utf8"));
}

function withAvailability(source: ReleaseSource, versions: readonly VersionRow[]): VersionRow[] {
  const gates = readResourceGates(source);
  return versions.map((row) => ({
    ...row,
    resources: row.resources.map((one) => ({
      ...one,
      gate: gates.get(`${one.resource}.${row.group}`) ?? "",
      lifecycle: readLifecycle(source, row, one.kind),
    })),
  }));
}

/** The tables in `folder`, with each resource's gate and lifecycle from the release's sources. */
export function readKindTables(source: ReleaseSource, folder: string): KindTables {
  return {
    ...readJson<Pick<KindTables, "types" | "kinds">>(folder, "types.json"),
    versions: withAvailability(source, readJson<KindTables>(folder, "resources.json").versions),
    descriptions: readJson(folder, "descriptions.json"),
  };
}
