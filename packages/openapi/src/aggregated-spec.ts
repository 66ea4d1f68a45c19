/**
 * Merges the OpenAPI v2 documents of aggregated API servers into ours. Models and parameters that share a
 * name but differ are renamed, so that each path keeps its own server's meaning.
 */
import {
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEqual,
  objectIn,
  ownField,
  setOwn,
} from "@quorate/object";

/** Paths, and what they refer to. */
export interface AggregatedSpec {
  readonly paths: JsonObject;
  readonly definitions: JsonObject;
  readonly parameters: JsonObject;
}

const REFERENCE = /^#\/(definitions|parameters)\/(.+)$/;
type Section = "definitions" | "parameters";

/** The paths of a document that begin with `prefix`, with what they refer to. */
export function specOfPaths(document: JsonObject, prefix: string): AggregatedSpec {
  const paths = Object.entries(objectIn(document, "paths")).filter(([path]) => path.startsWith(prefix));
  const spec = { paths: Object.fromEntries(paths) as JsonObject, definitions: {}, parameters: {} };
  const collect = (value: JsonValue): void =>
    eachReference(value, (section, name) => {
      const found = ownField(objectIn(document, section), name);
      const kept: JsonObject = spec[section];
      if (found === undefined || Object.hasOwn(kept, name)) return;
      setOwn(kept, name, found);
      collect(found);
    });
  collect(spec.paths);
  return spec;
}

/** All of them as one, in names that fit to `own`, which holds what our own paths refer to. */
export function joinAggregatedSpecs(
  own: Omit<AggregatedSpec, "paths">,
  specs: readonly AggregatedSpec[],
): AggregatedSpec {
  const joined = { paths: {} as JsonObject, definitions: {} as JsonObject, parameters: {} as JsonObject };
  for (const spec of specs) {
    const names = { definitions: new Map<string, string>(), parameters: new Map<string, string>() };
    for (const section of ["definitions", "parameters"] as const) {
      for (const [name, value] of Object.entries(spec[section])) {
        let free = name;
        const taken = () => ownField(own[section], free) ?? ownField(joined[section], free);
        for (let n = 2; taken() !== undefined && !jsonEqual(taken()!, value!); n++) free = `${name}_v${n}`;
        names[section].set(name, free);
      }
    }
    const renamed = (value: JsonValue | undefined) =>
      rename(value, (section, name) => names[section].get(name) ?? name);
    for (const section of ["definitions", "parameters"] as const) {
      for (const [name, value] of Object.entries(spec[section])) {
        const free = names[section].get(name)!;
        if (!Object.hasOwn(own[section], free)) setOwn(joined[section], free, renamed(value) ?? null);
      }
    }
    Object.assign(joined.paths, renamed(spec.paths));
  }
  return joined;
}

function eachReference(value: JsonValue | undefined, found: (section: Section, name: string) => void): void {
  if (Array.isArray(value)) for (const item of value) eachReference(item, found);
  if (!isObject(value)) return;
  for (const [key, item] of Object.entries(value)) {
    const [, section, name] = key === "$ref" ? (REFERENCE.exec(String(item)) ?? []) : [];
    if (section === undefined) eachReference(item, found);
    else found(section as Section, name!);
  }
}

function rename(
  value: JsonValue | undefined,
  nameOf: (section: Section, name: string) => string,
): JsonValue | undefined {
  if (Array.isArray(value)) return value.map((item) => rename(item, nameOf)!);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => {
      const [, section, name] = key === "$ref" ? (REFERENCE.exec(String(item)) ?? []) : [];
      if (section === undefined) return [key, rename(item, nameOf)];
      return [key, `#/${section}/${nameOf(section as Section, name!)}`];
    }),
  );
}
