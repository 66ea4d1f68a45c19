/**
 * Equality of built-in objects, as Go's `apiequality.Semantic.DeepEqual`: absent, null, an empty list and an
 * empty map are alike, and quantities are compared by value. An empty struct is not absent: an empty selector
 * matches everything, no selector nothing.
 *
 * What a value is follows from the name of its field, so callers need no type table. A test in `kinds`
 * checks these names against the generated tables.
 */
import type { JsonObject } from "./kubernetes-object.ts";
import { isObject, jsonEqual } from "./patch/json-equal.ts";
import { Quantity, QuantityError } from "./quantity.ts";
import { ownField } from "./set-own.ts";

/** Fields that are a quantity wherever they hold a string. */
const QUANTITIES = names(`available averageValue capacity capacityMultiplier consumed currentAverageValue
  currentValue default deviceMultiplier divisor max maximumVolumeSize min perContainer perPod quantity
  sizeLimit step targetAverageValue targetValue tolerance total validValues`);

/** Fields whose string members are quantities wherever they hold an object. */
const QUANTITY_MAPS = names(`allocatable allocatedResources capacity consumedCapacity default defaultRequest
  hard limits max maxLimitRequestRatio min overhead podFixed requests used`);

/** Maps of structs: their keys are the user's and say nothing about the values. */
const STRUCT_MAPS = names("attributes counters nodeAllocatableResources");

/** Other maps, and free-form JSON. */
const OPAQUE = names(`allocatedResourceStatuses annotations attachmentMetadata attestations auditAnnotations
  binaryData data deprecatedTopology disruptedPods extra fieldsV1 labels matchLabels nodeSelector
  openAPIV3Schema options parameters stringData unverifiedUserAnnotations userAnnotations volumeAttributes`);

function names(text: string): ReadonlySet<string> {
  return new Set(text.split(/\s+/));
}

/**
 * Whether two built-in objects, or two parts of them, are equal. Structs and lists of structs need no
 * `field`. For a map or a single quantity, pass the name of the field that holds it:
 * `semanticEqual(next.limits, old.limits, "limits")`. Custom resources are compared by `jsonEqual`.
 */
export function semanticEqual(a: unknown, b: unknown, field = ""): boolean {
  if (a === b) return true;
  if (typeof a === "string" && typeof b === "string") return QUANTITIES.has(field) && quantitiesEqual(a, b);
  if (Array.isArray(a) && Array.isArray(b)) {
    const itemField = field === "validValues" ? field : "";
    return a.length === b.length && a.every((item, at) => semanticEqual(item, b[at], itemField));
  }
  if (!isObject(a) || !isObject(b)) return isEmpty(a, field) && isEmpty(b, field);
  if (OPAQUE.has(field)) return jsonEqual(a, b);
  for (const key in a) {
    const other = ownField(b, key);
    if (a[key] !== other && !semanticEqual(a[key], other, memberField(a, field, key))) return false;
  }
  for (const key in b)
    if (!Object.hasOwn(a, key) && !isEmpty(b[key], memberField(b, field, key))) return false;
  return true;
}

/** The field name by which to compare the member `key` of `holder`, which is the value of `field`. */
function memberField(holder: JsonObject, field: string, key: string): string {
  if (STRUCT_MAPS.has(field)) return "";
  // The capacity that a device request asks for is a struct, not a map.
  if (key === "capacity" && "deviceClassName" in holder) return "";
  if (typeof holder[key] !== "string") return key;
  if (QUANTITY_MAPS.has(field)) return "quantity";
  // The selector of a Service is a map of labels; other selectors are structs without quantities.
  if (field === "selector") return "";
  if (key !== "value") return key;
  // Env vars, headers and sysctls have a name; taints and tolerations have a key.
  return "name" in holder || "key" in holder ? "" : "quantity";
}

function isEmpty(value: unknown, field: string): boolean {
  if (value === null || value === undefined) return true;
  if (Array.isArray(value)) return value.length === 0;
  const isMap = QUANTITY_MAPS.has(field) || STRUCT_MAPS.has(field) || OPAQUE.has(field);
  return isMap && isObject(value) && Object.keys(value).length === 0;
}

function quantitiesEqual(a: string, b: string): boolean {
  try {
    return Quantity.parse(a).compare(Quantity.parse(b)) === 0;
  } catch (error) {
    if (error instanceof QuantityError) return false;
    throw error;
  }
}
