/** Printer columns of ConfigMaps and Secrets. */
import type { ConfigMap, Secret } from "@quorate/schema/api/core/v1";
import { ageCell, type CellPrinter, NAME_AND_AGE, nameOf } from "../../generic/columns.ts";

/** What the cells of both read. Values can be a megabyte, as Helm's releases are. */
export const CONFIG_PRINTED_FIELDS = {
  ...NAME_AND_AGE,
  type: true,
  data: "keys",
  binaryData: "keys",
} as const;

/** The cells of a Secret, in the order of its columns. */
export const secretCells: CellPrinter<Secret> = (secret, nowMs) => [
  nameOf(secret),
  secret.type ?? "",
  Object.keys(secret.data ?? {}).length,
  ageCell(secret, nowMs),
];

/** The cells of a ConfigMap, in the order of its columns. */
export const configMapCells: CellPrinter<ConfigMap> = (configMap, nowMs) => [
  nameOf(configMap),
  Object.keys(configMap.data ?? {}).length + Object.keys(configMap.binaryData ?? {}).length,
  ageCell(configMap, nowMs),
];
