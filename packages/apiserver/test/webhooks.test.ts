import { ManualClock } from "@quorate/base";
import type { ExecutionContext } from "ava";
import { type Answer, ApiClient, type Json } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, PROTOBUF } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";
import { patching, WebhookServer } from "./support/webhook-server.ts";
import { type ServerContext, testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const HORIZONTAL = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";

let opening: Promise<WebhookServer> | undefined;

/** One server for the webhooks of all tests. */
function hooksOf(t: ExecutionContext<ServerContext>): Promise<WebhookServer> {
  opening ??= WebhookServer.open(t.context.started);
  return opening;
}

test.after.always(async () => (await opening)?.close());

/** A config map that the webhooks of a configuration are about. */
function about(configuration: string, name = configuration) {
  return { ...configMap(name), metadata: { name, labels: { about: configuration } } };
}

function create(admin: ApiClient, configuration: string, query = ""): Promise<Answer> {
  return admin.post(`${CONFIG_MAPS}${query}`, about(configuration));
}

test("a webhook rejects in its own words, with its code, and warns", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  const status = { code: 409, message: "not on a Friday", reason: "Conflict" };
  await hooks.configure(admin, "Validating", "refused", {
    path: "/friday",
    judge: () => ({ allowed: false, status, warnings: ["come back on Monday", "two\nlines"] }),
  });
  const { status: code, json, headers } = await create(admin, "refused");
  t.is(code, 409);
  t.is(json.message, 'admission webhook "friday.hooks.example.com" denied the request: not on a Friday');
  t.is(headers.warning, '299 - "come back on Monday"');
  t.is((await admin.get(`${CONFIG_MAPS}/refused`)).status, 404);
  t.is((await admin.post(CONFIG_MAPS, configMap("of-no-concern"))).status, 201);
  const { text } = await admin.get("/metrics");
  const labels = 'name="friday.hooks.example.com",type="validating",operation="CREATE"';
  const counted = `webhook_rejection_count{${labels},error_type="no_error",rejection_code="409"} 1`;
  t.true(text.includes(`apiserver_admission_${counted}`));
  t.regex(text, /^pod_security_exemptions_total\{.*\} 0$/m);
});

test("a denial with malformed details is a failed call, which a protobuf client can be told", async (t) => {
  const { admin } = t.context;
  let details: Json;
  const judge = () => ({ allowed: false, status: { code: 403, details } });
  await (await hooksOf(t)).configure(admin, "Validating", "details", { path: "/details", judge });
  const codeWith = async (given: Json) => {
    details = given;
    return (await admin.post(CONFIG_MAPS, about("details"), { accept: PROTOBUF })).status;
  };
  t.is(await codeWith({ name: "a", uid: null, causes: [{ field: "data" }, null] }), 403);
  for (const malformed of [{ name: 5 }, { causes: "a" }, { causes: [{ field: {} }] }])
    t.is(await codeWith(malformed), 500, JSON.stringify(malformed));
});

test("webhooks change an object one after another, and are asked again where they want to be", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  const seen: string[] = [];
  const judge = (name: string, value: string) => (request: Json) => {
    const { data } = request.object;
    seen.push(`${name} ${Object.keys(data).sort()}`);
    return name in data ? { allowed: true } : patching({ op: "add", path: `/data/${name}`, value });
  };
  await hooks.configure(
    ...([admin, "Mutating", "changed"] as const),
    { path: "/first", judge: judge("first", "1"), reinvocationPolicy: "IfNeeded" },
    { path: "/second", judge: judge("second", "2") },
  );
  const { json } = await create(admin, "changed");
  t.deepEqual(json.data, { key: "value", first: "1", second: "2" });
  t.deepEqual(seen, ["first key", "second first,key", "first first,key,second"]);
});

test("a webhook sees both objects of a request, in the version that its rule asks for", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  const seen: Json[] = [];
  await hooks.configure(admin, "Mutating", "versions", {
    path: "/versions",
    judge: (request) => {
      seen.push(request);
      return request.object === null
        ? { allowed: true }
        : patching({ op: "replace", path: "/spec/targetCPUUtilizationPercentage", value: 70 });
    },
    ...{ objectSelector: {}, matchConditions: [{ name: "named", expression: "request.name == 'scaler'" }] },
    rules: [
      {
        ...{ operations: ["*"], apiGroups: ["autoscaling"], apiVersions: ["v1"] },
        resources: ["horizontalpodautoscalers"],
      },
    ],
  });
  const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } };
  const scaler = {
    ...{ kind: "HorizontalPodAutoscaler", apiVersion: "autoscaling/v2", metadata: { name: "scaler" } },
    spec: {
      ...{ maxReplicas: 3, metrics: [{ type: "Resource", resource }] },
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" },
    },
  };
  const { json, status } = await admin.post(HORIZONTAL, scaler);
  t.is(status, 201, json.message);
  t.is(json.spec.metrics[0].resource.target.averageUtilization, 70);
  await admin.delete(`${HORIZONTAL}/scaler`);
  const [created, deleted] = seen;
  t.is(created.object.apiVersion, "autoscaling/v1");
  t.is(created.object.spec.targetCPUUtilizationPercentage, 50);
  t.deepEqual([created.kind.version, created.requestKind.version], ["v1", "v2"]);
  t.is(deleted.oldObject.spec.targetCPUUtilizationPercentage, 70);
  t.is(deleted.options.kind, "DeleteOptions");
});

test("a webhook's patch may remove the kind of a built-in object, but not change it", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  await hooks.configure(admin, "Mutating", "untyped", {
    path: "/untyped",
    judge: ({ name }) =>
      name === "untyped"
        ? patching({ op: "remove", path: "/kind" }, { op: "remove", path: "/apiVersion" })
        : patching({ op: "replace", path: "/kind", value: "Secret" }),
  });
  t.like(await create(admin, "untyped"), { status: 201, json: { kind: "ConfigMap", apiVersion: "v1" } });
  t.is((await admin.post(CONFIG_MAPS, about("untyped", "retyped"))).status, 500);
});

test("a webhook sees the namespace of a Scale that was sent without one", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  const path = "/api/v1/namespaces/default/replicationcontrollers";
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
  await admin.post(path, { metadata: { name: "scaled" }, spec: { template } });
  await hooks.configure(admin, "Mutating", "scaled", {
    path: "/scaled",
    judge: ({ object }) => ({ allowed: object.metadata.namespace === "default" }),
    objectSelector: {},
    rules: [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["*/scale"] }],
  });
  const scale = { metadata: { name: "scaled" }, spec: { replicas: 2 } };
  t.like(await admin.request("PUT", `${path}/scaled/scale`, scale), { status: 200 });
});

test("a webhook that breaks the managed fields is warned of, and they stay", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  await hooks.configure(admin, "Mutating", "forgetful", {
    path: "/forgetful",
    judge: () => patching({ op: "remove", path: "/metadata/managedFields/0/fieldsType" }),
  });
  const { json, headers } = await create(admin, "forgetful");
  t.is(json.metadata.managedFields[0].fieldsType, "FieldsV1");
  t.regex(String(headers.warning), /after admission; .*: missing fieldsType in managed fields entry 0"$/);
});

test("a dry run reaches only webhooks without side effects", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  const dryRuns: boolean[] = [];
  await hooks.configure(admin, "Validating", "dry", {
    path: "/dry",
    judge: ({ dryRun }) => {
      dryRuns.push(dryRun);
      return { allowed: true };
    },
  });
  t.is((await create(admin, "dry", "?dryRun=All")).status, 201);
  t.is((await create(admin, "dry")).status, 201);
  t.deepEqual(dryRuns, [true, false]);
});

test("a client's short timeout is a 504, and no failure of the webhook that may be ignored", async (t) => {
  // It stands still, so the call's timer always fires before the request's deadline.
  const started = await startTestServer({ clock: new ManualClock(Date.now()) });
  const [admin, hooks] = [
    new ApiClient(started.server.url, started.ca, started.admin),
    await WebhookServer.open(started),
  ];
  t.teardown(() => {
    admin.close();
    hooks.close();
    return started.close();
  });
  for (const kind of ["Mutating", "Validating"] as const) {
    for (const failurePolicy of ["Ignore", "Fail"]) {
      const name = `${kind}-${failurePolicy}`.toLowerCase();
      const hook = { path: `/${name}`, judge: () => undefined, failurePolicy, timeoutSeconds: 1 };
      await hooks.configure(admin, kind, name, hook);
      t.like((await create(admin, name, "?timeout=50ms")).json, { code: 504, reason: "Timeout" }, name);
      t.is((await admin.get(`${CONFIG_MAPS}/${name}`)).status, 404, name);
    }
  }
  t.is((await create(admin, "validating-ignore", "?timeout=5s")).status, 201, "its own timeout is ignored");
});

/** Creations at a time; WEBHOOK_CREATES=1000 makes it a load test. */
const CREATES = Number(process.env["WEBHOOK_CREATES"] ?? 50);

/** What servers do that were not written with care, and what the client is told where nothing is ignored. */
const FAULTS: Readonly<Record<string, [judge: (socket: { destroy(): void }) => Json, told: RegExp]>> = {
  closing: [(socket) => void socket.destroy(), /failed to call webhook: Post "https:.*\?timeout=\d+s": EOF$/],
  slow: [() => undefined, /failed to call webhook: Post ".*": context deadline exceeded$/],
  lying: [() => ({ uid: "another", allowed: true }), /invalid webhook response: expected response\.uid="/],
  malformed: [() => '{"response":', /failed to call webhook: couldn't get version\/kind; json parse error/],
  garbled: [() => ({ ...patching(), patch: "bm90IGpzb24=" }), /undecodable patch in webhook response/],
};

test.serial("failing webhooks under load: nothing is half admitted, hangs or is left open", async (t) => {
  const { admin } = t.context;
  const hooks = await hooksOf(t);
  for (const [name, [judge]] of Object.entries(FAULTS)) {
    const hook = {
      judge: (_: Json, socket: { destroy(): void }) => judge(socket),
      timeoutSeconds: name === "slow" ? 1 : 30,
    };
    await hooks.configure(
      ...([admin, "Mutating", name] as const),
      { path: `/${name}-before`, judge: () => patching({ op: "add", path: "/data/before", value: "1" }) },
      { ...hook, path: `/${name}-ignored`, failurePolicy: "Ignore" },
      { ...hook, path: `/${name}`, objectSelector: { matchLabels: { about: name, strict: "yes" } } },
    );
  }
  const before = hooks.connectionsMade;
  const one = async (name: string, i: number): Promise<void> => {
    const object = about(name, `${name}-${i}`);
    const { status, json } = await admin.post(CONFIG_MAPS, object);
    t.deepEqual([status, json.data], [201, { key: "value", before: "1" }], json.message);
    const strict = {
      ...object,
      metadata: { name: `${name}-strict-${i}`, labels: { about: name, strict: "yes" } },
    };
    const refused = await admin.post(CONFIG_MAPS, strict);
    t.is(refused.status, 500);
    t.regex(refused.json.message, FAULTS[name]![1]);
    t.is((await admin.get(`${CONFIG_MAPS}/${name}-strict-${i}`)).status, 404);
  };
  const each = Array.from({ length: CREATES / Object.keys(FAULTS).length }, (_, i) => i);
  await Promise.all(Object.keys(FAULTS).flatMap((name) => each.map((i) => one(name, i))));
  t.true(hooks.connectionsMade > before);
  t.true(hooks.connections <= CREATES + 4);
});
