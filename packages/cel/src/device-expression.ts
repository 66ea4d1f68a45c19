/**
 * The CEL environment of Dynamic Resource Allocation (DRA): device selectors and derived attributes, which
 * read the variable `device`. The API server only compiles them and estimates their cost; the scheduler runs
 * them.
 */
import { BoundedCache } from "@quorate/base";
import { compile } from "./compile.ts";
import { Environment } from "./environment.ts";
import { LISTS_OF_1_37 } from "./library/lists.ts";
import { QUANTITY_TYPE } from "./library/quantities.ts";
import { VERSION_TYPE } from "./library/versions.ts";
import { ANY, BOOL, DYN, INT, mapOf, STRING, struct, type Type } from "./type/type.ts";

/** The feature gates that change the environment. */
export interface DeviceFeatures {
  /** DRAConsumableCapacity: `device.allowMultipleAllocations`. */
  readonly consumableCapacity: boolean;
  /** DRAListTypeAttributes: attributes may be lists, and `includes` is available. */
  readonly listAttributes: boolean;
  /** See EnvironmentOptions. */
  readonly minCompatibility?: number;
}

const DOMAIN_BYTES_MAX = 63;
const NAME_BYTES_MAX = 32;
const VALUE_BYTES_MAX = 64;
/** Attributes and capacities of one device. */
const ENTRIES_MAX = 32;
const ATTRIBUTE_TYPES = [BOOL, INT, STRING, ANY, DYN, VERSION_TYPE];

/** Bound: valid expressions whose cost is cached. Each claim of a template repeats those of the template. */
const COSTS_MAX = 256;

const environments = new Map<string, Environment>();
const costs = new BoundedCache<string, { readonly maxCost: number }>(COSTS_MAX);

function keyOf({ consumableCapacity, listAttributes, minCompatibility }: DeviceFeatures): string {
  return `${consumableCapacity} ${listAttributes} ${minCompatibility}`;
}

function environmentOf(features: DeviceFeatures): Environment {
  const { consumableCapacity, listAttributes, minCompatibility } = features;
  const key = keyOf(features);
  let environment = environments.get(key);
  if (environment === undefined) {
    const fields = new Map([
      ["driver", STRING],
      ["attributes", mapOf(STRING, mapOf(STRING, listAttributes ? DYN : ANY))],
      ["capacity", mapOf(STRING, mapOf(STRING, QUANTITY_TYPE))],
    ]);
    if (consumableCapacity) fields.set("allowMultipleAllocations", BOOL);
    const variables = { device: struct("kubernetes.DRADevice", (name) => fields.get(name)) };
    const functions = listAttributes ? LISTS_OF_1_37 : [];
    environment = new Environment({ variables, functions, hasBindings: true, maxSizeAt, minCompatibility });
    environments.set(key, environment);
  }
  return environment;
}

/** Attributes and capacities are maps by domain of maps by name. */
function maxSizeAt([variable, field, domain, name, more]: readonly string[]): number | undefined {
  if (variable !== "device" || more !== undefined) return undefined;
  if (field === undefined) return 0;
  if (field === "driver") return domain === undefined ? DOMAIN_BYTES_MAX : undefined;
  if (field !== "attributes" && field !== "capacity") return undefined;
  if (domain === undefined) return ENTRIES_MAX;
  if (domain === "@keys") return name === undefined ? DOMAIN_BYTES_MAX : undefined;
  if (!domain.startsWith("@")) return undefined;
  if (name === undefined) return ENTRIES_MAX;
  if (name === "@keys") return NAME_BYTES_MAX;
  if (field === "attributes") return VALUE_BYTES_MAX;
  return name.startsWith("@") ? 0 : undefined;
}

/** Compiles a new expression: returns its worst-case cost, or what is wrong with it. */
export function compileDeviceExpression(
  expression: string,
  use: "selector" | "attribute",
  features: DeviceFeatures,
): { readonly maxCost: number } | { readonly problem: string; readonly cannotStart?: boolean | undefined } {
  const key = `${use} ${keyOf(features)} ${expression}`;
  const known = costs.touch(key);
  if (known !== undefined) return known;
  const compiled = compile(expression, environmentOf(features));
  if (!compiled.program) return compiled;
  const { resultType } = compiled.program;
  const wanted = (use === "selector" ? selectorMismatch : attributeMismatch)(resultType, features);
  if (wanted === undefined) {
    const cost = { maxCost: compiled.program.estimate().max };
    costs.set(key, cost);
    return cost;
  }
  return { problem: `must evaluate to ${wanted}, not ${String(resultType).replace(/\bany\b/g, ANY.name)}` };
}

function selectorMismatch(type: Type, { listAttributes }: DeviceFeatures): string | undefined {
  return type.is(BOOL) || type.is(listAttributes ? DYN : ANY) ? undefined : "bool or the unknown type";
}

function attributeMismatch(type: Type, { listAttributes }: DeviceFeatures): string | undefined {
  const scalar = listAttributes && type.kind === "list" ? type.parameters[0]! : type;
  if (ATTRIBUTE_TYPES.some((allowed) => allowed.is(scalar))) return undefined;
  const lists = listAttributes ? " or a list of these scalars" : "";
  return `a primitive scalar (string, integer, boolean, semver)${lists}`;
}
