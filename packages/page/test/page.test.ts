import test, { type ExecutionContext } from "ava";
import { PAGE_FILES } from "../src/index.ts";

type LineDiff = (before: string, after: string) => { readonly sign: string; readonly text: string }[];
/** The browser's code is JavaScript, with types of its own. */
const DIFF: string = "../assets/page-diff.js";

const SIZE_MAX = 150_000;

test("every file that the page asks for is there, and all are small together", async (t) => {
  const files = new Map<string, string>();
  for (const { name, read } of PAGE_FILES) files.set(name, (await read()).toString("utf8"));
  const asked = [...files.values()].flatMap((text) => [...text.matchAll(/"(?:\/ui|\.)\/([\w-]+\.\w+)"/g)]);
  t.true(asked.length > 10);
  for (const [, name] of asked) t.true(files.has(name!), name);
  t.true([...files.values()].reduce((sum, text) => sum + text.length, 0) < SIZE_MAX);
});

test("what differs is shown with a few lines around it", async (t) => {
  const { lineDiff } = (await import(DIFF)) as { lineDiff: LineDiff };
  const show = (before: string, after: string) =>
    lineDiff(before, after)
      .map(({ sign, text }) => sign + text)
      .join("|");
  t.is(show("a\nb\nc\nd\ne\nf", "a\nb\nc\nX\ne\nf"), " b| c|-d|+X| e| f");
  t.is(show("1\n2\n3\n4\n5\n6\n7\n8\n9", "0\n2\n3\n4\n5\n6\n7\n8\n10"), "-1|+0| 2| 3| 7| 8|-9|+10");
  t.is(show("a\nb", "a\nb"), "");
  t.is(show("", "a"), "-|+a");
});

const load = (name: string) => import(`../assets/page-${name}.js`);

test("the banner names a lost majority, alarms, a failing backup, and members down or behind", async (t) => {
  const { problemsOf } = await load("problems");
  const cluster = (...roles: string[]) =>
    roles.map((role, at) => ({
      name: `m${at + 1}`,
      role,
      alarms: [],
      ...(role !== "unknown" && { appliedIndex: 9 }),
    }));
  const titles = (...given: object[][]) =>
    problemsOf(...given)
      .map(({ title }: { title: string }) => title)
      .join("|");
  const healthy = cluster("leader", "follower", "follower");
  t.is(titles(healthy, healthy), "");
  t.regex(titles(cluster("candidate", "unknown", "unknown")), /^The majority is lost: 1 of 3[^|]*$/);
  t.regex(titles(cluster("candidate", "unknown", "learner")), /^The majority is lost: 1 of 2/);
  t.regex(titles(cluster("candidate", "follower", "unknown")), /^The cluster has no leader/);
  const full = cluster("leader", "follower", "unknown").map((one) => ({ ...one, alarms: ["NOSPACE"] }));
  t.regex(titles(full), /^Alarm: NOSPACE.\|No response from m3/);
  const backedUp = (...backups: unknown[]) =>
    healthy.map((one, which) => ({ ...one, backup: backups[which] }));
  t.is(titles(backedUp({}, {}, {})), "");
  t.is(titles(backedUp({ problem: "no space" }, {}, {})), "The backup is behind or failing: no space");
  t.regex(titles(backedUp(undefined, {}, {})), /^Nothing is backed up: the leader m1/);
  const at = (...indexes: number[]) =>
    healthy.map((one, which) => ({ ...one, appliedIndex: indexes[which] }));
  t.is(titles(at(5000, 9, 4000), healthy), "");
  t.is(titles(at(50, 8, 40), healthy), "m2 lags behind the leader by 42 entries.");
});

test("a Secret's values and annotations are masked, and changed keys stay visible", async (t) => {
  const mask = (await load("mask")).secretMasker();
  const yaml = (value: string) =>
    `data:\n  ? long\n  : ${value}\n  same: x1\nmetadata:\n  annotations:\n    a/b: |\n      ${value}\n\n` +
    `      ${value}: 1\n    c: '${value}\u2028${value}'\n  name: db\ntype: Opaque\n`;
  const masked = (mark: string) =>
    `data:\n  long: *${mark}\n  same: *\nmetadata:\n  annotations:\n    a/b: *${mark}\n    c: *${mark}\n` +
    "  name: db\ntype: Opaque\n";
  t.is(mask(yaml("new")).replace(/•+/g, "*"), masked(""));
  t.is(mask(yaml("old")).replace(/•+/g, "*"), masked(" (earlier value 1)"));
});

test("a route survives its URL, whatever the names hold", async (t) => {
  const { currentRoute, hrefOf } = await load("route");
  const route = {
    view: "Objects",
    resource: "roles",
    object: "a/b:c?d#e f",
    namespace: "a",
    filter: "x&y=%?",
  };
  t.like(currentRoute(hrefOf(route)), route);
  t.like(currentRoute("#Objects/%"), { view: "Objects", resource: "%", namespace: "" });
});

/** Responds to each request with the next of the bodies; returns the paths that are requested. */
function respondWith(t: ExecutionContext, ...bodies: string[]): string[] {
  const { fetch } = globalThis;
  const asked: string[] = [];
  Object.assign(globalThis, {
    sessionStorage: { getItem: () => null },
    fetch: async (path: string) => new Response(bodies[asked.push(path) - 1]),
  });
  t.teardown(() => void Object.assign(globalThis, { fetch, sessionStorage: undefined }));
  return asked;
}

test.serial("a watch that times out is resumed from its last event, until an error event", async (t) => {
  const { watch } = await load("api");
  const event = (type: string, resourceVersion?: string) =>
    `${JSON.stringify({ type, object: { metadata: { resourceVersion } } })}\n`;
  const asked = respondWith(t, event("ADDED", "6") + event("DELETED", "8"), event("ERROR"));
  const seen: string[] = [];
  await watch("/pods", "5", {}, ({ type }: { type: string }) => seen.push(type));
  t.deepEqual(seen, ["ADDED", "DELETED"]);
  t.deepEqual(asked, ["/pods?watch=1&resourceVersion=5", "/pods?watch=1&resourceVersion=8"]);
});

test.serial("a list is read in pages, the first of any revision, and not indented", async (t) => {
  const { listPages } = await load("api");
  const asked = respondWith(t, '{"metadata":{"continue":"a="}}', '{"metadata":{}}');
  let pages = 0;
  for await (const _page of listPages("/events?a=b", {})) pages++;
  t.is(pages, 2);
  t.deepEqual(asked, [
    "/events?a=b&limit=5000&resourceVersion=1&resourceVersionMatch=NotOlderThan&pretty=false",
    "/events?a=b&limit=5000&continue=a%3D&pretty=false",
  ]);
});
