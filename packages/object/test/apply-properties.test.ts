/** Server-side apply against a dumb model: a list of leaves, each with its value and its owners. */
import { deepStrictEqual, ok, strictEqual } from "node:assert/strict";
import test from "ava";
import fc from "fast-check";
import {
  type Applied,
  appliedFields,
  applyConfiguration,
  type FieldSet,
  type JsonObject,
  type JsonValue,
  type Ownership,
  runSteps,
  SELF,
  UNOWNED,
} from "../src/index.ts";
import { applier, objectOf, VERSION } from "./support/merge-kind.ts";

const word = fc.constantFrom("x", "y");
const words = fc.dictionary(fc.constantFrom("a", "b", "c"), word, { minKeys: 1, maxKeys: 3 });
const item = fc.record(
  {
    name: fc.constantFrom("p", "q", "r"),
    protocol: fc.constantFrom("TCP", "UDP"),
    value: fc.nat(2),
    more: words,
  },
  { requiredKeys: ["name"] },
);
const spec = fc.record(
  {
    text: word,
    count: fc.nat(2),
    labels: words,
    selector: words,
    items: fc.uniqueArray(item, {
      minLength: 1,
      maxLength: 3,
      selector: ({ name, protocol = "TCP" }) => `${name} ${protocol}`,
    }),
    tags: fc.uniqueArray(fc.constantFrom("s", "t", "u"), { minLength: 1, maxLength: 3 }),
    whole: fc.array(word, { minLength: 1, maxLength: 2 }),
    free: words,
  },
  { requiredKeys: [] },
);
const steps = fc.array(fc.record({ manager: fc.constantFrom("ann", "bob", "cid"), spec }), {
  minLength: 1,
  maxLength: 8,
});
const run = { seed: 20_261_218, numRuns: 200 };

/** The leaves of a spec by their path, each with its value as text. */
function leavesOf(
  value: JsonValue | undefined,
  path: string,
  into = new Map<string, string>(),
): Map<string, string> {
  const isWhole = path.endsWith(".selector") || path.endsWith(".whole");
  if (value === null || value === undefined) return into;
  if (typeof value !== "object") return into.set(path, String(value));
  if (isWhole) return into.set(path, JSON.stringify(Object.entries(value).sort()));
  if (!Array.isArray(value)) {
    for (const [key, inner] of Object.entries(value)) leavesOf(inner, `${path}.${key}`, into);
    return into;
  }
  for (const entry of value) {
    if (typeof entry === "string") into.set(`${path}[${entry}]`, entry);
    else {
      const { name, protocol = "TCP" } = entry as JsonObject;
      leavesOf(entry, `${path}[${name} ${protocol}]`, into);
    }
  }
  return into;
}

class Model {
  readonly #values = new Map<string, string>();
  readonly #owners = new Map<string, Set<string>>();

  apply(manager: string, config: Map<string, string>): void {
    for (const [path, owners] of this.#owners) {
      if (config.has(path) || !owners.delete(manager) || owners.size > 0) continue;
      this.#owners.delete(path);
      this.#values.delete(path);
    }
    for (const [path, value] of config) {
      const owners = this.#owners.get(path);
      if (owners !== undefined && this.#values.get(path) === value) owners.add(manager);
      else this.#owners.set(path, new Set([manager]));
      this.#values.set(path, value);
    }
  }

  get leaves(): [string, string][] {
    return [...this.#values].sort();
  }
}

function apply(live: JsonObject, ownership: Ownership, manager: string, config: JsonObject) {
  const owner = applier(manager);
  const done: Applied = runSteps(
    applyConfiguration({
      live,
      config: objectOf(config),
      ownership,
      version: VERSION,
      owner,
      now: "2026-01-01T00:00:00Z",
      force: true,
    }),
  );
  if ("conflicts" in done) throw new Error("an apply by force has no conflicts");
  return done;
}

test("an object holds what its managers have said last, and nothing that nobody says any more", (t) => {
  t.notThrows(() =>
    fc.assert(
      fc.property(steps, (all) => {
        const model = new Model();
        let state: { object: JsonObject; ownership: Ownership } = {
          object: objectOf({}),
          ownership: UNOWNED,
        };
        for (const { manager, spec: config } of all) {
          model.apply(manager, leavesOf(config as JsonObject, ""));
          state = apply(state.object, state.ownership, manager, config as JsonObject);
          deepStrictEqual([...leavesOf(state.object.spec, "")].sort(), model.leaves);
        }
      }),
      run,
    ),
  );
});

test("applying twice changes nothing, and every leaf has an owner", (t) => {
  t.notThrows(() =>
    fc.assert(
      fc.property(steps, (all) => {
        let state: { object: JsonObject; ownership: Ownership } = {
          object: objectOf({}),
          ownership: UNOWNED,
        };
        for (const { manager, spec: config } of all) {
          state = apply(state.object, state.ownership, manager, config as JsonObject);
          const again = apply(state.object, state.ownership, manager, structuredClone(config) as JsonObject);
          strictEqual(again.object, state.object);
          strictEqual(again.ownership, state.ownership);
          const leaves = appliedFields(state.object, VERSION.type, VERSION.ignored) ?? {};
          for (const path of leafPaths(leaves)) {
            ok(
              state.ownership.some(({ fieldsV1 }) => isThere(fieldsV1, path)),
              path.join(" "),
            );
          }
        }
      }),
      run,
    ),
  );
});

function leafPaths(set: FieldSet, path: readonly string[] = []): (readonly string[])[] {
  const elements = Object.keys(set).filter((element) => element !== SELF);
  if (elements.length === 0) return path.length === 0 ? [] : [path];
  return elements.flatMap((element) => leafPaths(set[element]!, [...path, element]));
}

function isThere(set: FieldSet, path: readonly string[]): boolean {
  let node: FieldSet | undefined = set;
  for (const element of path) node = node?.[element];
  return node !== undefined;
}
