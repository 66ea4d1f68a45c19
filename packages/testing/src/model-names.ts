/**
 * The models of @kubernetes/client-node rename fields that are no identifiers or are reserved words: `_from`,
 * `_default`, `x_kubernetes_list_type`. The API server would drop those as unknown.
 */
import { isObject } from "@quorate/object";

type Convert = (value: unknown) => unknown;

/** Applies to an object, or to each of a list. It copies what it changes. */
function fields(children: Readonly<Record<string, Convert>>, rename = (name: string) => name): Convert {
  const convert: Convert = (value) => {
    if (Array.isArray(value)) return value.map(convert);
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, child]) => [
        rename(name),
        Object.hasOwn(children, name) ? children[name]!(child) : child,
      ]),
    );
  };
  return convert;
}

function jsonName(name: string): string {
  if (name.startsWith("x_kubernetes_")) return name.replaceAll("_", "-");
  return ["_default", "_enum", "_from"].includes(name) ? name.slice(1) : name;
}

const renamed = fields({}, jsonName);
const subschema: Convert = (value) => schema(value);
/** The names of properties, like the values of `default` and `enum`, are the user's and stay. */
const properties: Convert = (value) =>
  isObject(value)
    ? Object.fromEntries(Object.entries(value).map(([name, one]) => [name, schema(one)]))
    : value;
const SUBSCHEMAS = ["items", "additionalProperties", "allOf", "anyOf", "oneOf", "not"];
const schema: Convert = fields(
  { properties, ...Object.fromEntries(SUBSCHEMAS.map((name) => [name, subschema])) },
  jsonName,
);

const SPECS: ReadonlyMap<string, Convert> = new Map([
  ["v1 LimitRange", fields({ limits: renamed })],
  ["networking.k8s.io/v1 NetworkPolicy", fields({ ingress: renamed })],
  [
    "apiextensions.k8s.io/v1 CustomResourceDefinition",
    fields({ versions: fields({ schema: fields({ openAPIV3Schema: schema }) }) }),
  ],
]);

/** `body`, an object of that type or a merge patch for one, with the field names of the API. */
export function withJsonNames(type: { apiVersion?: string; kind?: string }, body: unknown): unknown {
  const spec = SPECS.get(`${type.apiVersion} ${type.kind}`);
  return spec === undefined ? body : fields({ spec })(body);
}
