/** Dynamic dispatch: selects an overload by the runtime values of the arguments. */
import type { Implementation, Overload } from "../library/declaration.ts";
import { BOOL, BYTES, DOUBLE, INT, LIST, MAP, STRING, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { entryOf, isMap, keysOf } from "../value/collection.ts";
import { typeOf } from "../value/type-of.ts";

/** Whether a value is of a type; for a list or map only the first entry is checked. */
function isOf(type: Type, value: unknown): boolean {
  if (type.kind === "dyn" || type.kind === "parameter") return true;
  if (typeOf(value).name !== type.name) return false;
  if (type.kind === "list") {
    const list = value as readonly unknown[];
    return list.length === 0 || isOf(type.parameters[0]!, list[0]);
  }
  if (type.kind === "map" && isMap(value)) {
    const [key] = keysOf(value);
    if (key === undefined) return true;
    return isOf(type.parameters[0]!, key) && isOf(type.parameters[1]!, entryOf(value, key));
  }
  return true;
}

/** The results of `typeOf` for JSON values, ignoring the element types of lists and maps. */
const FAMILIES: readonly Type[] = [BOOL, BYTES, DOUBLE, INT, LIST, MAP, STRING];

/** Whether a value's type kind is enough to match such a parameter. */
function isFamily({ parameters }: Type): boolean {
  return parameters.every(({ kind }) => kind === "dyn" || kind === "parameter");
}

/** Combines the overloads of a name into one function that selects by the arguments. */
export function dispatcher(name: string, overloads: readonly Overload[]): Implementation {
  const candidates = overloads.filter(({ run }) => run !== undefined);
  const general = generalDispatcher(name, candidates);
  if (!candidates.every(({ parameters }) => parameters.length === 1 && isFamily(parameters[0]!)))
    return general;
  const known = new Map<Type, Implementation>();
  for (const { parameters, run } of candidates) {
    const [type] = parameters;
    for (const family of FAMILIES) {
      if (!known.has(family) && (type!.name === family.name || type!.kind === "dyn")) known.set(family, run!);
    }
  }
  return (value) => (known.get(typeOf(value)) ?? general)(value);
}

function generalDispatcher(name: string, candidates: readonly Overload[]): Implementation {
  return (...args) => {
    for (const { parameters, run } of candidates) {
      const fits = parameters.length === args.length && parameters.every((type, at) => isOf(type, args[at]));
      if (fits) return run!(...args);
    }
    const types = args.map((arg) => typeOf(arg).name);
    return new CelError(`no such overload: ${name}(${types.join(", ")})`);
  };
}
