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
} from "@quorate/object";
import type { Printer } from "@quorate/schema";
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
  return {
    columns,
    print: (object, nowMs) => [
      object.metadata.name ?? "",
      ...paths.map((path, i) => cellOf(path, columns[i + 1]!.type, object, nowMs)),
    ],
  };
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
      return Number.isNaN(Date.parse(value)) ? "<invalid>" : ageOf(value, nowMs);
  }
}

function textOf(value: JsonValue): string {
  return typeof value === "object"
    ? goJson(inKeyOrder(value))
    : typeof value === "string"
      ? value
      : goValueText(value);
}
