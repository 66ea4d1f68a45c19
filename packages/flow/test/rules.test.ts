import { seededRandom } from "@quorate/base";
import test from "ava";
import {
  dealHand,
  estimateList,
  estimateWrite,
  type FlowAttributes,
  hashFlow,
  listBytes,
  matchesSchema,
  readFlowSchema,
  readPriorityLevel,
  whyNotMatched,
} from "../src/index.ts";
import { shareSeats } from "../src/share-seats.ts";
import { LIST_PODS, userOf } from "./support/load.ts";

const schemaFor = (rule: object) =>
  readFlowSchema({
    metadata: { name: "x" },
    spec: { priorityLevelConfiguration: { name: "y" }, rules: [rule] },
  });
const group = (name: string) => ({ kind: "Group", group: { name } });
const account = (namespace: string, name: string) => ({
  kind: "ServiceAccount",
  serviceAccount: { namespace, name },
});
const podsIn = (...namespaces: string[]) => ({
  verbs: ["list", "get"],
  apiGroups: [""],
  resources: ["pods", "pods/log"],
  namespaces,
});

test("a schema is about those whom one of its subjects means", (t) => {
  const resourceRules = [podsIn("*")];
  const of = (subject: object, name: string, ...groups: string[]) =>
    matchesSchema(schemaFor({ subjects: [subject], resourceRules }), userOf(name, ...groups), LIST_PODS);
  t.true(of({ kind: "User", user: { name: "jane" } }, "jane"));
  t.true(of({ kind: "User", user: { name: "*" } }, "jane"));
  t.false(of({ kind: "User", user: { name: "jane" } }, "joe"));
  t.true(of(group("dev"), "jane", "dev"));
  t.false(of(group("dev"), "jane", "ops"));
  t.true(of(account("kube-system", "*"), "system:serviceaccount:kube-system:x"));
  t.false(of(account("kube-system", "*"), "system:serviceaccount:kube-system-2:x"));
  t.true(of(account("a", "b"), "system:serviceaccount:a:b"));
  t.false(of(account("a", "b"), "system:serviceaccount:a:bc"));
});

test("and about what one of its rules names", (t) => {
  const about = (wanted: Partial<FlowAttributes>, ...rules: object[]) =>
    matchesSchema(
      schemaFor({ subjects: [group("*")], resourceRules: rules, nonResourceRules: [] }),
      userOf("jane"),
      { ...LIST_PODS, ...wanted },
    );
  t.true(about({}, podsIn("default")));
  t.false(about({ verb: "delete" }, podsIn("default")));
  t.false(about({ namespace: "other" }, podsIn("default")));
  t.true(about({ verb: "get", subresource: "log" }, podsIn("*")));
  t.false(about({ verb: "get", subresource: "status" }, podsIn("*")));
  t.false(about({ namespace: "" }, podsIn("*")));
  t.true(about({ namespace: "" }, { ...podsIn(), clusterScope: true }));
  t.false(about({ group: "apps" }, podsIn("*")));
});

test("paths mean what is below them", (t) => {
  const about = (path: string, ...nonResourceURLs: string[]) =>
    matchesSchema(
      schemaFor({ subjects: [group("*")], nonResourceRules: [{ verbs: ["get"], nonResourceURLs }] }),
      userOf("jane"),
      { ...LIST_PODS, isResource: false, verb: "get", path },
    );
  t.true(about("/healthz", "/healthz"));
  t.true(about("/healthz/etcd", "/healthz"));
  t.true(about("/apis/apps", "/apis/*"));
  t.false(about("/healthzz", "/healthz"));
  t.true(about("/anything", "*"));
});

test("who is left out is told why", (t) => {
  const schema = schemaFor({ subjects: [group("dev")], resourceRules: [podsIn("default")] });
  t.is(whyNotMatched(schema, userOf("jane"), LIST_PODS), "does not match this user");
  t.is(whyNotMatched(schema, userOf("jane", "dev"), { ...LIST_PODS, verb: "watch" }), "does not match watch");
  t.is(whyNotMatched(schema, userOf("jane", "dev"), LIST_PODS), "");
});

test("a level that contradicts itself is left out", (t) => {
  const read = (name: string, spec: object) => readPriorityLevel({ metadata: { name }, spec: { ...spec } });
  t.is(read("mine", { type: "Exempt", exempt: {} }), undefined);
  t.is(read("mine", { type: "Limited" }), undefined);
  const response = (queuing: object) => ({
    type: "Limited",
    limited: { limitResponse: { type: "Queue", queuing } },
  });
  t.is(read("mine", response({ queues: 4, handSize: 5 })), undefined);
  t.like(read("mine", response({ queues: 16, handSize: 4, queueLengthLimit: 7 })), {
    shares: 30,
    queuing: { queues: 16, handSize: 4, queueLengthMax: 7 },
  });
});

test("a hand has no queue twice, and all queues are dealt alike", (t) => {
  const counts = new Array<number>(32).fill(0);
  for (let i = 0; i < 4_000; i++) {
    const hand = dealHand(hashFlow("schema", `flow-${i}`), 32, 4);
    t.is(new Set(hand).size, 4);
    for (const queue of hand) counts[queue]!++;
  }
  for (const count of counts) t.true(Math.abs(count - 500) < 100, counts.join(" "));
});

test("the hash's digits draw from what is left in the deck", (t) => {
  // 3 of 10, 3 of the nine others, 0 of the eight that are left.
  t.deepEqual(dealHand(3n + 10n * (3n + 9n * 0n), 10, 3), [3, 4, 0]);
  t.deepEqual(dealHand(0n, 5, 5), [0, 1, 2, 3, 4]);
});

for (const seed of [1, 2, 3]) {
  test(`seats are shared by one fraction between the bounds (seed ${seed})`, (t) => {
    const random = seededRandom(seed);
    for (let round = 0; round < 300; round++) {
      const claims = Array.from({ length: 1 + random.int(8) }, () => {
        const lower = random.int(20);
        return { lower, target: lower + random.int(50), upper: lower + random.int(80) };
      });
      const sumOf = (key: "lower" | "upper") => claims.reduce((sum, claim) => sum + claim[key], 0);
      const total = sumOf("lower") + random.int(1 + sumOf("upper") - sumOf("lower"));
      const { fraction, seats } = shareSeats(total, claims);
      t.true(Math.abs(seats.reduce((sum, one) => sum + one, 0) - total) < 1e-6);
      claims.forEach(({ lower, upper, target }, i) => {
        const wanted = fraction * Math.max(target, 0.001);
        const isFair = Math.abs(seats[i]! - wanted) < 1e-6;
        t.true(isFair || (seats[i] === lower && wanted < lower) || (seats[i] === upper && wanted > upper));
      });
    }
  });
}

test("lists take seats by their bytes, writes by who hears of them", (t) => {
  const seatsOf = (count: number, averageBytes: number, limit = 0, widest = 100) =>
    estimateList(listBytes({ count, averageBytes, limit }), 0, widest).initialSeats;
  t.deepEqual([seatsOf(0, 0), seatsOf(1, 500), seatsOf(150, 1_000)], [1, 1, 2]);
  t.deepEqual([seatsOf(5_000, 1_000), seatsOf(5_000, 1_000, 500), seatsOf(5_000, 1_000, 0, 8)], [10, 5, 8]);
  t.like(estimateWrite(9, 0, 10), { initialSeats: 1, finalSeats: 0, extraMs: 0 });
  t.like(estimateWrite(25, 0, 10), { initialSeats: 1, finalSeats: 3, extraMs: 5 });
  // The same work on fewer seats takes longer.
  t.like(estimateWrite(1_000, 0, 10), { finalSeats: 10, extraMs: 50 });
});
