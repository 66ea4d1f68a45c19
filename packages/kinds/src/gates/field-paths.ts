/**
 * A set of field paths, merged into a tree so that an object is walked once for all of them.
 *
 *   ["volumes[].secret.defaultUser", "volumes[].secret.items[].user"]
 *     -> volumes -> secret -> { defaultUser, items -> user }
 */
import type { JsonObject } from "@quorate/object";

interface Step {
  /** A field's name, or `*` for every value of a map. */
  readonly name: string;
  /** A path ends here; longer ones through this field add nothing. */
  isEnd: boolean;
  readonly next: Step[];
}

/** Paths have `[]` after a list and `*` for the values of a map. */
export class FieldPaths {
  readonly #steps: Step[] = [];

  constructor(paths: readonly string[]) {
    for (const path of paths) {
      let steps = this.#steps;
      let last: Step | undefined;
      for (const name of path.replaceAll("[]", "").split(".")) {
        if (!steps.some((step) => step.name === name)) steps.push({ name, isEnd: false, next: [] });
        last = steps.find((step) => step.name === name)!;
        steps = last.next;
      }
      last!.isEnd = true;
    }
  }

  /** Whether a decoded object has any of the fields. Decoding has left out nulls and empty lists. */
  isAnySet(object: JsonObject | undefined): boolean {
    return object !== undefined && visit(object, this.#steps, () => true);
  }

  /** Deletes all of the fields, in place. */
  deleteFrom(object: JsonObject): void {
    visit(object, this.#steps, (owner, name) => {
      delete owner[name];
      return false;
    });
  }
}

type Visitor = (owner: JsonObject, name: string) => boolean;

/** Calls `found` for each field that is set, until it returns true. */
function visit(value: unknown, steps: readonly Step[], found: Visitor): boolean {
  if (Array.isArray(value)) {
    for (const item of value) if (visit(item, steps, found)) return true;
    return false;
  }
  const owner = value as JsonObject;
  for (const { name, isEnd, next } of steps) {
    const inner = name === "*" ? Object.values(owner) : owner[name];
    if (inner === undefined || inner === null) continue;
    if (isEnd ? found(owner, name) : visit(inner, next, found)) return true;
  }
  return false;
}
