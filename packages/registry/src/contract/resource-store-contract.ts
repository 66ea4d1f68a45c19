/**
 * The contract suite of ResourceStore, for any kind and any wrapper. The suite writes metadata alone, so that
 * any namespaced kind without required fields can be its subject.
 */
import type { ContractAssertions } from "@quorate/base/contract-test";
import {
  badRequest,
  type KubernetesObject,
  type ObjectMeta,
  parseLabelSelector,
  StatusError,
} from "@quorate/object";
import type { ListResult, ResourceStore, WatchEvent, WriteContext } from "../resource-store.ts";

type Claim = (t: ContractAssertions, store: ResourceStore) => Promise<void>;

const NAMESPACE = "default";
const ALL = { namespace: NAMESPACE };
const BY: WriteContext = {
  namespace: NAMESPACE,
  subresource: "",
  now: "2026-01-01T00:00:00Z",
  userName: "contract",
  userGroups: [],
  dryRun: false,
};

function create(store: ResourceStore, metadata: ObjectMeta, context = BY) {
  const { group, version, kind } = store.resource;
  return store.create(
    { kind, apiVersion: group === "" ? version : `${group}/${version}`, metadata },
    context,
  );
}

function change(store: ResourceStore, name: string, metadata: ObjectMeta, context = BY) {
  const next = (current?: KubernetesObject) => ({
    ...current!,
    metadata: { ...current!.metadata, ...metadata },
  });
  return store.update(NAMESPACE, name, next, context);
}

function reasonOf(attempt: Promise<unknown>): Promise<string | undefined> {
  return attempt.then(
    () => "taken",
    (error) => (error instanceof StatusError ? error.status.reason : String(error)),
  );
}

function namesOf({ items }: ListResult): string[] {
  return items.map(({ name }) => name);
}

const CLAIMS: Readonly<Record<string, Claim>> = {
  "what was created is read at once, and its name is taken": async (t, store) => {
    const made = await create(store, { name: "a" });
    t.is(made.decode().metadata.resourceVersion, String(made.revision));
    t.deepEqual((await store.get(NAMESPACE, "a", { resourceVersion: "0" })).decode(), made.decode());
    t.is(await reasonOf(create(store, { name: "a" })), "AlreadyExists");
    t.is(await reasonOf(store.get("other", "a")), "NotFound");
  },

  "no write leaves the namespace of its request": async (t, store) => {
    t.is(await reasonOf(create(store, { name: "a", namespace: "other" })), "BadRequest");
    await create(store, { name: "a" });
    t.is(await reasonOf(change(store, "a", { namespace: "other" })), "BadRequest");
  },

  "an update of an older state conflicts, and one that changes nothing is not written": async (t, store) => {
    const made = await create(store, { name: "a" });
    const { object } = await change(store, "a", { labels: { x: "1" } });
    t.true(object.revision > made.revision);
    t.is((await change(store, "a", {})).object.revision, object.revision);
    t.is(await reasonOf(change(store, "a", { resourceVersion: String(made.revision) })), "Conflict");
    t.is(await reasonOf(change(store, "b", {})), "NotFound");
  },

  "of updates at the same time none is lost": async (t, store) => {
    await create(store, { name: "a", labels: { count: "0" } });
    const add = (current?: KubernetesObject) => {
      current!.metadata.labels = { count: String(Number(current!.metadata.labels!.count) + 1) };
      return current!;
    };
    await Promise.all(Array.from({ length: 8 }, () => store.update(NAMESPACE, "a", add, BY)));
    t.deepEqual((await store.get(NAMESPACE, "a")).decode().metadata.labels, { count: "8" });
  },

  "dry runs, and writes that their context does not admit, leave nothing": async (t, store) => {
    const made = await create(store, { name: "a" });
    const admit = () => Promise.reject(badRequest("no"));
    for (const [context, reason] of [
      [{ ...BY, dryRun: true }, "taken"],
      [{ ...BY, admit }, "BadRequest"],
    ] as const) {
      t.is(await reasonOf(create(store, { name: "b" }, context)), reason);
      t.is(await reasonOf(change(store, "a", { labels: { x: "1" } }, context)), reason);
      t.is(await reasonOf(store.delete(NAMESPACE, "a", {}, context)), reason);
    }
    t.deepEqual(
      (await store.list(ALL)).items.map(({ revision }) => revision),
      [made.revision],
    );
  },

  "a deletion minds preconditions, and waits for the last finalizer": async (t, store) => {
    await create(store, { name: "a", finalizers: ["example.com/hold"] });
    t.is(await reasonOf(store.delete(NAMESPACE, "a", { preconditions: { uid: "x" } }, BY)), "Conflict");
    t.false((await store.delete(NAMESPACE, "a", {}, BY)).deleted);
    await change(store, "a", { finalizers: [] });
    t.is(await reasonOf(store.get(NAMESPACE, "a")), "NotFound");
  },

  "the pages of a list are in order and of one state": async (t, store) => {
    for (const name of ["c", "a", "b"]) await create(store, { name, labels: { name } });
    const first = await store.list({ ...ALL, limit: 2 });
    await store.deleteCollection({ ...ALL, labelSelector: parseLabelSelector("name!=b") }, {}, BY);
    const second = await store.list({ ...ALL, limit: 2, continue: first.continue });
    t.deepEqual([namesOf(first), namesOf(second), second.revision], [["a", "b"], ["c"], first.revision]);
    t.deepEqual(namesOf(await store.list(ALL)), ["b"]);
  },

  "a watch tells in order what enters, changes in and leaves its selection": async (t, store) => {
    const resourceVersion = String((await create(store, { name: "a" })).revision);
    await change(store, "a", { labels: { x: "1" } });
    const labelSelector = parseLabelSelector("x");
    const watch = await store.watch({ ...ALL, resourceVersion, labelSelector, allowBookmarks: false });
    await create(store, { name: "unseen" });
    await change(store, "a", { labels: { x: "2" } });
    await change(store, "a", { labels: { y: "1" } });
    const seen: string[] = [];
    while (seen.length < 3) {
      const events: WatchEvent[] = [];
      if (watch.next(events, 10) === 0) await new Promise<void>((resolve) => watch.onReady(resolve));
      seen.push(...events.map(({ type, object }) => `${type} ${object.name}`));
    }
    watch.close();
    t.deepEqual(seen, ["ADDED a", "MODIFIED a", "DELETED a"]);
  },
};

/** Declares the suite. `open` gives an empty store for each test, and has it closed at that test's end. */
export function resourceStoreContract<T extends ContractAssertions>(options: {
  readonly name: string;
  readonly test: (title: string, body: (t: T) => Promise<void>) => void;
  readonly open: (t: T) => Promise<ResourceStore>;
}): void {
  for (const [title, claim] of Object.entries(CLAIMS)) {
    options.test(`${options.name}: ${title}`, async (t) => claim(t, await options.open(t)));
  }
}
