/** The tables that `quorate test-env` ends with. */
import { readFile } from "node:fs/promises";
import type { ApiUse } from "@quorate/server/deprecated-api-log";
import { renderTable } from "../terminal/render-table.ts";

/** The run of the command against one Kubernetes version. */
export interface VersionRun {
  readonly version: string;
  readonly result: string;
  /** Absent if it was skipped. */
  readonly seconds?: number;
  readonly uses: readonly ApiUse[];
}

/** The lines of a --deprecated-api-log; none if no server has started. */
export async function readApiUses(file: string): Promise<ApiUse[]> {
  const lines = (await readFile(file, "utf8").catch(() => "")).split("\n");
  // The last one is empty, or is still being written by a server that the command left running.
  return lines.slice(0, -1).map((line) => JSON.parse(line));
}

/** One row a version. */
export function renderResults(runs: readonly VersionRun[]): string {
  const rows = runs.map(({ version, result, seconds }) => [
    version,
    seconds === undefined ? "-" : `${seconds.toFixed(1)} s`,
    result,
  ]);
  return renderTable([["KUBERNETES", "TIME", "RESULT"], ...rows]);
}

/** One row for each API and state, with the versions and clients that it applies to; "" if there are none. */
export function renderApiUses(runs: readonly VersionRun[]): string {
  const rows = new Map<string, { use: ApiUse; versions: Set<string>; clients: Set<string> }>();
  for (const { version, uses } of runs) {
    for (const use of uses) {
      const key = [use.api, use.state, use.advice].join("\n");
      const row = rows.get(key) ?? { use, versions: new Set(), clients: new Set() };
      rows.set(key, row);
      row.versions.add(version);
      if (use.client !== "") row.clients.add(use.client);
    }
  }
  if (rows.size === 0) return "";
  const cells = [...rows.values()].map(({ use, versions, clients }) => [
    use.api,
    use.state === "deprecated" ? use.state : `${use.state} (404)`,
    [...versions].join(","),
    [...clients].join(",") || "-",
    use.advice,
  ]);
  cells.sort((a, b) => a[0]!.localeCompare(b[0]!));
  return renderTable([["API", "STATE", "KUBERNETES", "CLIENTS", "ADVICE"], ...cells]);
}
