/** Who owns what after updates and applies, and what stands in the way. */
import test from "ava";
import {
  type Applied,
  applyConfiguration,
  conflictError,
  type FieldOwner,
  type JsonObject,
  type Ownership,
  runSteps,
  StatusError,
  trackUpdate,
  UNOWNED,
} from "../src/index.ts";
import { applier, objectOf, updater, VERSION } from "./support/merge-kind.ts";

const NOW = "2026-01-01T00:00:00Z";
const LATER = "2026-01-02T00:00:00Z";

function owned(ownership: Ownership): Record<string, unknown> {
  return Object.fromEntries(ownership.map((entry) => [entry.manager, entry.fieldsV1]));
}

function update(
  before: JsonObject,
  after: JsonObject,
  by: FieldOwner,
  ownership = UNOWNED,
  now = NOW,
): Ownership {
  return runSteps(trackUpdate(objectOf(before), objectOf(after), ownership, VERSION, by, now));
}

function apply(
  live: JsonObject,
  config: JsonObject,
  by: string,
  ownership: Ownership,
  force = false,
): Applied {
  const objects = { live: objectOf(live), config: objectOf(config) };
  return runSteps(
    applyConfiguration({
      ...objects,
      ownership,
      version: VERSION,
      owner: applier(by),
      now: LATER,
      force,
    }),
  );
}

function done(applied: Applied) {
  if ("conflicts" in applied) throw conflictError(applied.conflicts);
  return { spec: applied.object.spec, ownership: applied.ownership };
}

test("who changes a field takes it over; what goes belongs to nobody", (t) => {
  const first = { text: "a", labels: { x: "1", y: "1" } };
  const created = update({}, first, updater("ann"));
  t.deepEqual(owned(created), {
    ann: { "f:spec": { "f:labels": { ".": {}, "f:x": {}, "f:y": {} }, "f:text": {} } },
  });
  const next = update(first, { text: "b", labels: { x: "1" } }, updater("bob"), created, LATER);
  t.deepEqual(owned(next), {
    ann: { "f:spec": { "f:labels": { ".": {}, "f:x": {} } } },
    bob: { "f:spec": { "f:text": {} } },
  });
  t.deepEqual(
    next.map(({ time }) => time),
    [NOW, LATER],
  );
});

test("an update that changes nothing leaves the managed fields as they are", (t) => {
  const spec = { items: [{ name: "a", protocol: "TCP" }], free: { deep: [1, { a: null }] } };
  const ownership = update({}, spec, updater("ann"));
  t.is(update(spec, structuredClone(spec), updater("bob"), ownership, LATER), ownership);
});

test("items are known by their keys, those with a default included", (t) => {
  const spec = { items: [{ name: "a" }], tags: ["<b>"], whole: ["c"] };
  const { ownership } = done(apply({}, spec, "ann", UNOWNED));
  t.deepEqual(owned(ownership), {
    ann: {
      "f:spec": {
        "f:items": { 'k:{"name":"a","protocol":"TCP"}': { ".": {}, "f:name": {} } },
        "f:tags": { 'v:"\\u003cb\\u003e"': {} },
        "f:whole": {},
      },
    },
  });
});

test("what another manager owns can only be changed by force", (t) => {
  const live = { text: "a", items: [{ name: "a", protocol: "TCP", value: 1 }] };
  const ownership = update({}, live, updater("ann"));
  const config = { text: "b", items: [{ name: "a", value: 2 }] };
  const error = t.throws(() => done(apply(live, config, "bob", ownership)), { instanceOf: StatusError });
  t.is(error.status.code, 409);
  t.is(
    error.message,
    'Apply failed with 2 conflicts: conflicts with "ann" using v1:\n- .spec.text\n' +
      '- .spec.items[name="a",protocol="TCP"].value',
  );
  t.deepEqual(error.status.details?.causes?.[0], {
    reason: "FieldManagerConflict",
    message: 'conflict with "ann" using v1',
    field: ".spec.text",
  });
  const forced = done(apply(live, config, "bob", ownership, true));
  t.deepEqual(forced.spec, { text: "b", items: [{ name: "a", protocol: "TCP", value: 2 }] });
  t.deepEqual(owned(forced.ownership).ann, {
    "f:spec": {
      "f:items": { ".": {}, 'k:{"name":"a","protocol":"TCP"}': { ".": {}, "f:name": {}, "f:protocol": {} } },
    },
  });
});

test("two managers may own the same value; it goes with the last of them", (t) => {
  const ann = done(apply({}, { text: "a", count: 1 }, "ann", UNOWNED));
  const bob = done(apply(ann.spec as JsonObject, { text: "a" }, "bob", ann.ownership));
  const without = done(apply(bob.spec as JsonObject, { count: 1 }, "ann", bob.ownership));
  t.deepEqual(without.spec, { text: "a", count: 1 });
  const gone = done(apply(without.spec as JsonObject, { count: 1 }, "bob", without.ownership));
  t.deepEqual(gone.spec, { count: 1 });
});

test("items follow the configuration; those of others keep their place among them", (t) => {
  const live = { tags: ["a", "x", "b"] };
  const ownership = update({}, live, updater("ann"));
  const { spec } = done(apply(live, { tags: ["b", "c", "a"] }, "bob", ownership));
  t.deepEqual(spec, { tags: ["x", "b", "c", "a"] });
});

test("of more than ten updaters the oldest become one", (t) => {
  let spec: JsonObject = {};
  let ownership: Ownership = UNOWNED;
  for (let i = 0; i < 12; i++) {
    const next = { ...spec, free: { ...(spec.free as JsonObject), [`k${i}`]: i } };
    const now = `2026-01-01T00:00:${String(i).padStart(2, "0")}Z`;
    ownership = update(spec, next, updater(`m${i}`), ownership, now);
    spec = next;
  }
  t.is(ownership.length, 10);
  t.is(ownership[0]?.manager, "ancient-changes");
  t.deepEqual(owned(ownership)["ancient-changes"], {
    "f:spec": { "f:free": { ".": {}, "f:k0": {}, "f:k1": {}, "f:k2": {} } },
  });
});

test("who owned a part of a list or map that has become atomic owns all of it", (t) => {
  const version = { ...VERSION, type: { ...VERSION.type, mayChange: true } };
  const live = objectOf({ selector: { a: "1" }, whole: ["a"] });
  const parts = { "f:spec": { "f:selector": { "f:a": {} }, "f:whole": { 'v:"a"': {} } } };
  const entry = { manager: "ann", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" } as const;
  const ownership: Ownership = [{ ...entry, fieldsV1: parts }];
  const applied = (by: string, spec: JsonObject) => {
    const given = { live, config: objectOf(spec), ownership, version, now: NOW, force: false };
    return done(runSteps(applyConfiguration({ ...given, owner: applier(by) })));
  };
  t.throws(() => applied("bob", { selector: { b: "1" }, whole: ["b"] }), { message: /2 conflicts/ });
  t.deepEqual(applied("ann", { text: "a" }).spec, { text: "a" });
  const next = objectOf({ selector: { a: "1" }, whole: ["b"] });
  t.deepEqual(owned(runSteps(trackUpdate(live, next, ownership, version, updater("bob"), NOW))), {
    ann: { "f:spec": { "f:selector": {} } },
    bob: { "f:spec": { "f:whole": {} } },
  });
});

test("an item that is owned without its fields, as when it was atomic, does not stop pruning", (t) => {
  const items = [{ name: "a", protocol: "TCP" }];
  const entry = { operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" } as const;
  const item = { "f:items": { 'k:{"name":"a","protocol":"TCP"}': {} } };
  const ownership: Ownership = [
    { ...entry, manager: "ann", fieldsV1: { "f:spec": { "f:text": {} } } },
    { ...entry, manager: "bob", fieldsV1: { "f:spec": item } },
  ];
  const { spec } = done(apply({ text: "a", items }, { tags: ["x"] }, "ann", ownership));
  t.deepEqual(spec, { items, tags: ["x"] });
});
