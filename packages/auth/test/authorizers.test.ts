/** Authorizers beside RBAC and Node, in lists as configurations put them together. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { ManualClock, silent } from "@quorate/base";
import type { ConfigurationFile } from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { JsonObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import type { UserInfo } from "../src/authentication/user-info.ts";
import { readAbacPolicies } from "../src/authorization/abac/abac-policy.ts";
import type {
  AuthorizerSettings,
  WebhookAuthorizerSettings,
} from "../src/authorization/authorization-settings.ts";
import type { AccessAttributes, AuthorizationResult } from "../src/authorization/authorizer.ts";
import { openAuthorization } from "../src/authorization/open-authorization.ts";

const jane: UserInfo = { name: "jane", uid: "", groups: ["dev", "system:authenticated"], extra: {} };

function wants(verb: string, resource: string, more: Partial<AccessAttributes> = {}): AccessAttributes {
  const empty = { group: "", version: "v1", subresource: "", namespace: "", name: "", path: "" };
  return { isResource: true, verb, resource, ...empty, ...more };
}

/** Sums by name. */
function countingMeter(): { readonly meter: Meter; readonly counts: Record<string, { value: number }> } {
  const counts: Record<string, { value: number }> = {};
  const counter = (name: string) => ({
    child(labels: Readonly<Record<string, string>>) {
      const key = [name.replace("apiserver_authorization_", ""), ...Object.values(labels)].join(" ");
      counts[key] ??= { value: 0 };
      return counts[key];
    },
  });
  return {
    meter: { counter, gauge: counter, histogram: () => ({ child: () => ({ observe() {} }) }) },
    counts,
  };
}

const says = (answer: AuthorizationResult) => ({ authorize: () => answer, rulesOf: () => ({}) as never });
const rbac = says({ decision: "noOpinion", reason: "" });
const node = says({ decision: "noOpinion", reason: "" });

function open(t: ExecutionContext, authorizers: readonly AuthorizerSettings[], policies = "") {
  const clock = new ManualClock();
  const { meter, counts } = countingMeter();
  const settings = { authorizers, policies: readAbacPolicies(policies) };
  const logged: string[] = [];
  const log = (_level: string, message: string) => void logged.push(message);
  const opened = openAuthorization(settings, { clock, log, meter, serverId: "", rbac, node });
  t.teardown(() => opened.close());
  return {
    clock,
    counts,
    logged,
    ask: async (wanted: AccessAttributes, user = jane) => opened.authorize(user, wanted),
  };
}

interface Asked {
  readonly apiVersion: string;
  readonly spec: JsonObject;
}

/** A server that answers with what `answer` makes of a review. */
async function webhook(t: ExecutionContext, answer: (asked: Asked) => JsonObject | string | number) {
  const asked: Asked[] = [];
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const review = JSON.parse(Buffer.concat(chunks).toString()) as Asked;
    asked.push(review);
    const status = answer(review);
    if (typeof status === "number") response.writeHead(status).end("out of order");
    else response.end(JSON.stringify({ ...review, status }));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const settings: WebhookAuthorizerSettings = {
    type: "Webhook",
    name: "hook",
    version: "v1",
    timeoutMs: 10_000,
    onFailure: "noOpinion",
    allowedTtlMs: 300_000,
    unauthorizedTtlMs: 30_000,
    matchConditions: [],
    endpoint: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` },
  };
  return { asked, settings };
}

test("policies of ABAC fit in both of their forms", async (t) => {
  const apiVersion = "abac.authorization.kubernetes.io/v1beta1";
  const policy = (spec: object) => JSON.stringify({ apiVersion, kind: "Policy", spec });
  const policies = [
    ...["", "# people"],
    policy({ user: "jane", namespace: "dev", resource: "pods", apiGroup: "*", readonly: true }),
    policy({ group: "*", nonResourcePath: "/api*" }),
    '{"user":"bob","namespace":"bobs"}\r\n',
  ].join("\n");
  const { ask } = open(t, [{ type: "ABAC", name: "abac" }], policies);
  const isAllowed = async (wanted: AccessAttributes, name = "jane") =>
    (await ask(wanted, { ...jane, name })).decision === "allow";
  t.true(await isAllowed(wants("list", "pods", { namespace: "dev" })));
  t.false(await isAllowed(wants("create", "pods", { namespace: "dev" })));
  t.false(await isAllowed(wants("list", "pods", { namespace: "test" })));
  t.true(await isAllowed(wants("get", "", { isResource: false, path: "/apis/apps" })));
  t.true(await isAllowed(wants("delete", "secrets", { namespace: "bobs" }), "bob"));
  t.false(await isAllowed(wants("get", "", { isResource: false, path: "/metrics" }), "bob"));
  const refused = await ask(wants("get", "nodes"));
  t.like(refused, { decision: "noOpinion", reason: "abac: No policy matched." });
  t.throws(() => readAbacPolicies('\n{"kind":"Policy"}'), { message: /^line 2: .*'apiVersion' is missing/ });
});

test("the first that decides counts, and superusers are asked nothing", async (t) => {
  const { asked, settings } = await webhook(t, () => ({ allowed: false, denied: true, reason: "closed" }));
  const { ask, counts } = open(t, [settings, { type: "AlwaysAllow", name: "alwaysallow" }]);
  t.deepEqual(await ask(wants("get", "pods")), { decision: "deny", reason: "closed" });
  t.is((await ask(wants("get", "pods"), { ...jane, groups: ["system:masters"] })).decision, "allow");
  t.is(asked.length, 1);
  t.is(counts["decisions_total Webhook hook denied"]!.value, 1);
  const other = open(t, [
    { type: "AlwaysDeny", name: "alwaysdeny" },
    { type: "AlwaysAllow", name: "alwaysallow" },
  ]);
  t.is((await other.ask(wants("get", "pods"))).decision, "allow");
});

test("a webhook is sent what kube-apiserver sends, and its responses count for their time", async (t) => {
  const { asked, settings } = await webhook(t, ({ spec }) => ({ allowed: spec["user"] === "jane" }));
  const { ask, clock } = open(t, [{ ...settings, version: "v1beta1" }]);
  const wanted = wants("list", "pods", {
    namespace: "dev",
    fieldSelector: "spec.nodeName=n1,status.phase!=Failed",
    labelSelector: "app in (a,b),!old,size>3",
  });
  const decisions = async (): Promise<string> => {
    const bob = { ...jane, name: "bob" };
    return [(await ask(wanted)).decision, (await ask(wanted, bob)).decision].join();
  };
  t.is(await decisions(), "allow,noOpinion");
  t.deepEqual(asked[0], {
    kind: "SubjectAccessReview",
    apiVersion: "authorization.k8s.io/v1beta1",
    metadata: {},
    spec: {
      resourceAttributes: {
        namespace: "dev",
        verb: "list",
        version: "v1",
        resource: "pods",
        fieldSelector: {
          requirements: [
            { key: "spec.nodeName", operator: "In", values: ["n1"] },
            { key: "status.phase", operator: "NotIn", values: ["Failed"] },
          ],
        },
        labelSelector: {
          requirements: [
            { key: "app", operator: "In", values: ["a", "b"] },
            { key: "old", operator: "DoesNotExist" },
          ],
        },
      },
      user: "jane",
      group: ["dev", "system:authenticated"],
    },
    status: { allowed: false },
  } as unknown as Asked);
  await decisions();
  t.is(asked.length, 2);
  clock.advance(30_000);
  await decisions();
  t.is(asked.length, 3);
  clock.advance(270_000);
  await decisions();
  t.is(asked.length, 5);
});

test("a webhook that fails is logged, once a minute", async (t) => {
  const { settings } = await webhook(t, () => 403);
  const { ask, clock, logged } = open(t, [settings]);
  for (const ms of [0, 59_000, 1_000]) {
    clock.advance(ms);
    await ask(wants("get", "pods"));
  }
  t.deepEqual(logged, Array(2).fill("an authorization webhook fails"));
});

test("the failure policy applies to a status of the wrong type, which is not cached", async (t) => {
  const statuses = ["error", { denied: "true" }, { allowed: true, reason: {} }, { allowed: true }];
  const { settings } = await webhook(t, () => statuses.shift() as JsonObject | string);
  const { ask } = open(t, [{ ...settings, onFailure: "deny" }]);
  for (const field of ["status", "status.denied", "status.reason"]) {
    const evaluationError = `the response is no SubjectAccessReview: ${field} has the wrong type`;
    t.like(await ask(wants("get", "pods")), { decision: "deny", evaluationError });
  }
  t.is((await ask(wants("get", "pods"))).decision, "allow");
});

test("match conditions say who is asked, and the failure policy what a failure means", async (t) => {
  const { asked, settings } = await webhook(t, () => 403);
  const matchConditions = [
    "has(request.resourceAttributes)",
    "request.resourceAttributes.namespace != 'kube-system'",
  ];
  const { ask, counts } = open(t, [{ ...settings, matchConditions }]);
  t.is((await ask(wants("get", "", { isResource: false, path: "/a" }))).evaluationError, undefined);
  t.is((await ask(wants("get", "pods", { namespace: "kube-system" }))).evaluationError, undefined);
  t.is(asked.length, 0);
  const failed = await ask(wants("get", "pods"));
  t.is(failed.decision, "noOpinion");
  t.regex(failed.evaluationError!, /^Post "http:.*the server responded with 403: out of order$/);
  t.is(counts["match_condition_exclusions_total Webhook hook"]!.value, 2);
  t.is(counts["webhook_evaluations_fail_open_total hook error"]!.value, 1);
  const strict = open(t, [
    { ...settings, onFailure: "deny", matchConditions: ["request.extra['a'][0] == ''"] },
  ]);
  const denied = await strict.ask(wants("get", "pods"));
  t.is(denied.decision, "deny");
  t.regex(denied.evaluationError!, /cel evaluation error: expression 'request.extra.*no such key: a/);
});

test("a changed list is in force with the next request, a bad one never", async (t) => {
  const clock = new ManualClock();
  let file: ConfigurationFile = { content: "AlwaysDeny", hash: "1" };
  const read = async ({ content }: ConfigurationFile): Promise<AuthorizerSettings[]> => {
    if (content === "bad") throw new Error("no such authorizer");
    return [{ type: content as "AlwaysAllow", name: String(content).toLowerCase() }];
  };
  const { meter, counts } = countingMeter();
  const opened = openAuthorization(
    { authorizers: await read(file), file: { path: "authorization.yaml", hash: "1" } },
    {
      clock,
      log: silent,
      meter,
      serverId: "",
      rbac,
      node,
      read,
      source: { stamp: async () => file.hash, read: async () => file },
    },
  );
  t.teardown(() => opened.close());
  const change = async (content: string, status: string): Promise<string> => {
    file = { content, hash: content };
    const name = `config_controller_automatic_reloads_total ${status} `;
    const before = counts[name]?.value ?? 0;
    clock.advance(1_000);
    while ((counts[name]?.value ?? 0) === before) await new Promise((resolve) => setImmediate(resolve));
    await new Promise((resolve) => setImmediate(resolve));
    return (await opened.authorize(jane, wants("get", "pods"))).decision;
  };
  t.is(await change("AlwaysAllow", "success"), "allow");
  t.is(await change("bad", "failure"), "allow");
  t.is(await change("AlwaysDeny", "success"), "noOpinion");
});
