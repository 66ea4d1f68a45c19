/** What is kept of a response: everything but the values that no two servers share. */
import { hash } from "node:crypto";
import { valueAt } from "./changes.ts";
import { type Fields, isFields } from "./exact-json.ts";
import type { Step } from "./step.ts";

/** A response as it arrived. */
export interface Response {
  readonly code: number;
  readonly warnings: readonly string[];
  readonly body: unknown;
}

/** A normalised response: a failure has `reason`, `message` and `causes`, a success `object`. */
export interface Outcome {
  readonly code: number;
  readonly reason?: string;
  readonly message?: string;
  /** Field, type and message of each, sorted. */
  readonly causes?: readonly (readonly [string, string, string])[];
  readonly warnings?: readonly string[];
  readonly object?: unknown;
}

const RECENT_MS = 3 * 86_400_000;
const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d| \+0000 UTC)/g;
/** The allocators prefer addresses and ports above their static bands, which cases can therefore use. */
const GENERATED: readonly (readonly [RegExp, string])[] = [
  [/(?!0{8})[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}/g, "<uid>"],
  [/\b10\.96\.[1-9]\d*\.\d+|\bfd00:96::[0-9a-f]{3,4}\b/g, "<cluster IP>"],
  [/(127\.0\.0\.1|localhost):[1-9]\d{4}\b/g, "<address>"],
  [/X509SHA256=[0-9a-f]{64}/g, "<certificate>"],
  [/eyJ[\w-]+\.[\w-]+\.[\w-]+/g, "<token>"],
  [/kube-api-access-[a-z0-9]{5}/g, "kube-api-access-<random>"],
  [/\b0x[0-9a-f]{9,12}\b/g, "<pointer>"],
  [/selfType\d+/g, "selfType"],
  [/(resourceVersion":"|ResourceVersion:"|ResourceVersion in [\w ]+(: |\())\d+/gi, "$1<version>"],
];
const ANY_GENERATED = new RegExp(
  [TIME, ...GENERATED.map(([one]) => one)].map((one) => one.source).join("|"),
  "i",
);
const NODE_PORTS = { first: 30086, last: 32767 };

function scrubText(text: string): string {
  if (text.length < 9 || !ANY_GENERATED.test(text)) return text;
  let result = text.replace(TIME, (time) =>
    Math.abs(Date.parse(time.replace(" +0000 UTC", "Z")) - Date.now()) < RECENT_MS ? "<time>" : time,
  );
  for (const [pattern, name] of GENERATED) result = result.replace(pattern, name);
  return result;
}

function sortedBy(items: unknown[], ...keys: string[]): unknown[] {
  const keyOf = (item: unknown) => keys.map((key) => valueAt(item, key)).join(" ");
  return items.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0));
}

function scrubField(key: string, value: unknown): unknown {
  if (typeof value === "string" && value !== "" && (key === "resourceVersion" || key === "continue")) {
    return `<${key}>`;
  }
  if (typeof value === "number" && (key === "nodePort" || key === "healthCheckNodePort")) {
    return value >= NODE_PORTS.first && value <= NODE_PORTS.last ? "<node port>" : value;
  }
  // Their order depends on the second in which each manager wrote.
  if (key === "managedFields" && Array.isArray(value)) {
    return sortedBy(value, "manager", "operation", "subresource", "apiVersion");
  }
  return value;
}

/** Cells that say how long ago something happened. */
function withoutAges(table: Fields): Fields {
  const isAge = (cell: unknown) => typeof cell === "string" && /^(\d+[smhdy]){1,2}$/.test(cell);
  const rows = ((table.rows ?? []) as Fields[]).map((row) => ({
    ...row,
    cells: (row.cells as unknown[]).map((cell) =>
      isAge(cell) ? "<age>" : typeof cell === "string" ? cell.replace(/\(\w+ ago\)/, "(<age> ago)") : cell,
    ),
  }));
  // Deviation: the descriptions of columns are our own.
  const columns = (table.columnDefinitions as Fields[] | null)?.map(({ description: _, ...rest }) => rest);
  return { ...table, rows, columnDefinitions: columns ?? null };
}

function select(value: unknown, path: string): unknown {
  const [head = "", tail] = path.split(/\[\*\](.*)/);
  const found = valueAt(value, head) ?? null;
  return tail !== undefined && Array.isArray(found) ? found.map((item) => select(item, tail)) : found;
}

function scrubberOf(step: Step): (value: unknown) => unknown {
  const prefix = valueAt(step.body, "metadata.generateName");
  const escaped = typeof prefix === "string" && prefix.slice(0, 58).replace(/[^\w]/g, "\\$&");
  const generatedName = escaped && new RegExp(`(${escaped})[b-df-hj-np-tv-xz24-9]{5}(?![a-z0-9])`, "g");
  const text = (one: string) =>
    generatedName ? scrubText(one).replace(generatedName, "$1<random>") : scrubText(one);
  const scrub = (value: unknown): unknown => {
    if (typeof value === "string") return text(value);
    if (Array.isArray(value)) return value.map(scrub);
    if (!isFields(value)) return value;
    const entries: [string, unknown][] = [];
    for (const key of Object.keys(value)) {
      if (!step.without?.includes(key)) entries.push([text(key), scrub(scrubField(key, value[key]))]);
    }
    return Object.fromEntries(entries);
  };
  return scrub;
}

function keyedByName(items: unknown): Fields {
  const nameOf = (item: unknown) =>
    ["metadata.namespace", "metadata.name", "name"].flatMap((path) => valueAt(item, path) ?? []).join("/");
  return Object.fromEntries(((items ?? []) as unknown[]).map((item) => [nameOf(item), item]));
}

function hashedValues(map: unknown): Fields {
  const inOrder = (_key: string, value: unknown) =>
    isFields(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  const hashOf = (value: unknown) => hash("sha256", JSON.stringify(value, inOrder)).slice(0, 6);
  return Object.fromEntries(Object.entries(map ?? {}).map(([key, value]) => [key, hashOf(value)]));
}

function comparedPart(step: Step, body: unknown): unknown {
  if (step.only) return Object.fromEntries(step.only.map((path) => [path, select(body, path)]));
  if (!isFields(body)) return body;
  if (step.hashed)
    return Object.fromEntries(step.hashed.map((path) => [path, hashedValues(valueAt(body, path))]));
  if (step.byName)
    return { ...body, ...Object.fromEntries(step.byName.map((name) => [name, keyedByName(body[name])])) };
  if (body.kind === "Table") return withoutAges(body);
  const conditions = valueAt(body, "status.conditions");
  // Several controllers write these, in any order.
  if (body.kind !== "CustomResourceDefinition" || !Array.isArray(conditions)) return body;
  return { ...body, status: { ...(body.status as Fields), conditions: sortedBy(conditions, "type") } };
}

/** Normalises the response to a step. */
export function outcomeOf(step: Step, { code, body, warnings: given }: Response): Outcome {
  const scrub = scrubberOf(step) as <Value>(value: Value) => Value;
  const warnings = given.length > 0 ? scrub([...given]).sort() : undefined;
  if (!isFields(body) || body.kind !== "Status" || body.status !== "Failure") {
    return { code, warnings, object: body === "" ? undefined : scrub(comparedPart(step, body)) };
  }
  const causes = (valueAt(body, "details.causes") as Record<string, string>[] | undefined)
    ?.map(({ field = "", reason = "", message = "" }) => scrub([field, reason, message] as const))
    .sort();
  return { code, warnings, reason: body.reason as string, message: scrub(body.message as string), causes };
}
