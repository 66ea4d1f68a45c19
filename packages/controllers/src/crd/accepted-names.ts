/**
 * CRD naming: a CRD gets the names that it requests, unless another CRD of its group has them. It keeps an
 * accepted name until another one is accepted.
 */
import { goQuote, type JsonObject, jsonEqual, stringIn, stringsIn } from "@quorate/object";

/** `acceptedNames` of all other CRDs of a group. */
export interface TakenNames {
  readonly resources: ReadonlySet<string>;
  readonly kinds: ReadonlySet<string>;
}

/** The accepted names of a CRD, and the conflict if they differ from the requested ones. */
export interface NamesDecision {
  readonly names: JsonObject;
  /** Undefined: there was no conflict. */
  readonly conflict: { readonly reason: string; readonly message: string } | undefined;
}

const SINGLE = [
  ["plural", "PluralConflict", "resources"],
  ["singular", "SingularConflict", "resources"],
  ["kind", "KindConflict", "kinds"],
  ["listKind", "ListKindConflict", "kinds"],
] as const;

/** The names of the other CRDs in one group. */
export function takenNames(others: Iterable<JsonObject>): TakenNames {
  const resources = new Set<string>();
  const kinds = new Set<string>();
  for (const names of others) {
    for (const name of [
      stringIn(names, "plural"),
      stringIn(names, "singular"),
      ...stringsIn(names, "shortNames"),
    ]) {
      if (name !== "") resources.add(name);
    }
    for (const kind of [stringIn(names, "kind"), stringIn(names, "listKind")])
      if (kind !== "") kinds.add(kind);
  }
  return { resources, kinds };
}

/** `wanted` is `spec.names`, `accepted` the current `status.acceptedNames`. */
export function decideNames(wanted: JsonObject, accepted: JsonObject, taken: TakenNames): NamesDecision {
  const names: JsonObject = { ...accepted };
  let conflict: NamesDecision["conflict"];
  for (const [field, reason, where] of SINGLE) {
    const name = stringIn(wanted, field);
    if (name !== stringIn(accepted, field) && taken[where].has(name))
      conflict = { reason, message: inUse(name) };
    else names[field] = name;
    if (field === "singular") {
      const busy = busyShortNames(wanted, accepted, taken);
      if (busy.length === 0) setOrDelete(names, "shortNames", wanted.shortNames);
      else conflict = { reason: "ShortNamesConflict", message: joined(busy.map(inUse)) };
    }
  }
  setOrDelete(names, "categories", wanted.categories);
  return { names, conflict };
}

function busyShortNames(wanted: JsonObject, accepted: JsonObject, taken: TakenNames): string[] {
  if (jsonEqual(wanted.shortNames, accepted.shortNames)) return [];
  const own = new Set(stringsIn(accepted, "shortNames"));
  return stringsIn(wanted, "shortNames").filter((name) => !own.has(name) && taken.resources.has(name));
}

function inUse(name: string): string {
  return `${goQuote(name)} is already in use`;
}

function joined(texts: readonly string[]): string {
  return texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`;
}

function setOrDelete(names: JsonObject, field: string, value: JsonObject[string]): void {
  if (value === undefined) delete names[field];
  else names[field] = value;
}
