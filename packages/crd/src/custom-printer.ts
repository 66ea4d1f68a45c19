/** Server-side printing of a custom resource: its name, then the CRD's `additionalPrinterColumns`. */
import {
  ageOf,
  type ColumnDefinition,
  goJson,
  goValueText,
  inKeyOrder,
  isJsonNumber,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  parseTime,
} from "@quorate/object";
import type { FieldMask, Printer } from "@quorate/schema";
import texts from "@quorate/schema/metadata-texts.json" with { type: "json" };
import { compileJsonPath, type JsonPath } from "./json-path.ts";

/** One of `additionalPrinterColumns`. */
export interface ColumnProps {
  readonly name: string;
  readonly type: string;
  readonly jsonPath: string;
  readonly format?: string;
  readonly description?: string;
  readonly priority?: number;
}

/** Bound: levels of a field mask, and fields of one level. Beyond them a value is decoded whole. */
const MASK_DEPTH_MAX = 8;
const MASK_FIELDS_MAX = 32;

const NAME: ColumnDefinition = {
  name: "Name",
  type: "string",
  format: "name",
  description: texts.name,
  priority: 0,
};
const AGE: ColumnProps = {
  name: "Age",
  type: "date",
  jsonPath: ".metadata.creationTimestamp",
  description: texts.creationTimestamp,
};

/** The printer of a version; without columns of its own it shows the age. */
export function customPrinter(given: readonly ColumnProps[] | undefined): Printer {
  const columns: ColumnDefinition[] = [NAME];
  const paths: JsonPath[] = [];
  for (const column of given === undefined || given.length === 0 ? [AGE] : given) {
    const path = readPath(column.jsonPath);
    // Compat: a path that can't be read hides the columns from there on.
    if (path === undefined) break;
    paths.push(path);
    columns.push({
      name: column.name,
      type: column.type,
      format: column.format ?? "",
      description:
        column.description || `Custom resource definition column (in JSONPath format): ${column.jsonPath}`,
      priority: column.priority ?? 0,
    });
  }
  const printedFields = maskOf([["metadata", "name"], ...paths.map(({ fields }) => fields)]);
  return {
    columns,
    printedFields: printedFields === true ? undefined : printedFields,
    print: (object, nowMs) => [
      object.metadata.name ?? "",
      ...paths.map((path, i) => cellOf(path, columns[i + 1]!.type, object, nowMs)),
    ],
  };
}

/** The mask of the values at these paths; true if one of them is empty. */
function maskOf(paths: readonly (readonly string[])[], depth = 0): FieldMask | true {
  if (depth === MASK_DEPTH_MAX || paths.some((path) => path.length === depth)) return true;
  const byName = new Map<string, (readonly string[])[]>();
  for (const path of paths) {
    if (!byName.has(path[depth]!)) byName.set(path[depth]!, []);
    byName.get(path[depth]!)!.push(path);
  }
  if (byName.size > MASK_FIELDS_MAX) return true;
  return Object.fromEntries(Array.from(byName, ([name, below]) => [name, maskOf(below, depth + 1)]));
}

function readPath(text: string): JsonPath | undefined {
  try {
    return compileJsonPath(text);
  } catch {
    return undefined;
  }
}

function cellOf(path: JsonPath, type: string, object: KubernetesObject, nowMs: number): JsonValue {
  const [value] = path(object as unknown as JsonObject);
  if (value === undefined) return null;
  if (type === "string") return textOf(value);
  if (value === null) return null;
  switch (type) {
    case "integer":
      return typeof value === "number" ? Math.trunc(value) : typeof value === "bigint" ? value : null;
    case "number":
      return isJsonNumber(value) ? Number(value) : null;
    case "boolean":
      return typeof value === "boolean" ? value : null;
    default:
      if (typeof value !== "string") return null;
      if (value === "" || value === "null") return ageOf(undefined, nowMs);
      return Number.isNaN(parseTime(value)) ? "<invalid>" : ageOf(value, nowMs);
  }
}

function textOf(value: JsonValue): string {
  if (value === null) return "<no value>";
  return typeof value === "object"
    ? goJson(inKeyOrder(value))
    : typeof value === "string"
      ? value
      : goValueText(value);
}
