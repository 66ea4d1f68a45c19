/**
 * Server-side printing: the Table that `kubectl get` requests. Rows always include the priority 1 cells; the
 * client hides what it does not show.
 */

import { lookupTable } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import type { ColumnDefinition, GroupVersionKind } from "@quorate/object";
import type { Printer } from "@quorate/schema";
import { kindEntryOf } from "./api-groups.ts";
import { defaultCells } from "./generic/columns.ts";

/** Short facts about columns that many kinds share; others are described by their name. */
const DESCRIPTIONS: Readonly<Record<string, string>> = lookupTable({
  Name: "Name of the object, unique in its namespace.",
  Age: "Time since the object was created.",
  "Created At": "Time at which the object was created (RFC 3339).",
  Ready: "How many are ready, of how many wanted.",
  Restarts: "How often containers were restarted, and how long ago the last time.",
  Containers: "Names of the containers of the pod template.",
  Images: "Images of the containers of the pod template.",
  Selector: "Label selector of the objects that belong to it.",
  "Last Seen": "Time since it was last observed.",
  "First Seen": "Time since it was first observed.",
  Targets: "Current and wanted values of the metrics.",
  Data: "How many keys it holds.",
});

function parseColumn(text: string): ColumnDefinition {
  const match = /^(.+?)(?::([a-z]+))?(?:\/([a-z]+))?(\*)?$/.exec(text)!;
  const name = match[1]!.replaceAll("_", " ");
  return {
    name,
    type: match[2] ?? "string",
    format: match[3] ?? "",
    description: DESCRIPTIONS[name] ?? `${name} of the object.`,
    priority: match[4] ? 1 : 0,
  };
}

/** The printer of a built-in kind; Name and Created At for a kind without columns of its own. */
export function printerOf(name: GroupVersionKind, gates: FeatureGates): Printer {
  const entry = kindEntryOf(name);
  const { printedBefore: before } = entry;
  const {
    columns = "Name/name Created_At:date",
    cells = defaultCells,
    printList,
    rowConditions,
    printedFields,
  } = before && !gates.hasChange(before.change) ? { ...entry, ...before } : entry;
  return {
    columns: columns.split(" ").map(parseColumn),
    print: cells,
    ...(printList && { printList }),
    ...(rowConditions && { rowConditions }),
    ...(printedFields && { printedFields }),
  };
}
