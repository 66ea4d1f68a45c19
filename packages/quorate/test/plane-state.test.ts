// Serial: control planes in one process share its event loop, and their waits have deadlines.
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import test from "ava";
import { parseAllDocuments } from "yaml";
import { ApiError, type ControlPlane, type PlainObject, startControlPlane } from "../src/index.ts";

const CONFIG_MAP = { apiVersion: "v1", kind: "ConfigMap" };

const WIDGETS = `# as people save it: a mark, CRLF, several documents
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.com
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, singular: widget, kind: Widget }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
`;

test.serial("a plane begins with what it is given, and goes back to it", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-manifests-"));
  t.teardown(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "crd.yaml"), `\ufeff${WIDGETS.replaceAll("\n", "\r\n")}`);
  const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "first" }, size: 3 };
  await using plane = await startControlPlane({
    crds: folder,
    objects: [
      widget,
      { apiVersion: "v1", kind: "List", metadata: {}, items: [{ ...CONFIG_MAP, metadata: { name: "a" } }] },
    ],
    users: {
      jane: { clusterRole: "view", namespace: "default" },
      joe: { rules: [{ apiGroups: ["example.com"], resources: ["widgets"], verbs: ["delete"] }] },
    },
  });
  const { client, users } = plane;
  const first = { apiVersion: "example.com/v1", kind: "Widget", name: "first" };
  t.is((await client.get<typeof widget>(first)).size, 3);
  t.is((await users["jane"]!.client.get({ ...CONFIG_MAP, name: "a" })).metadata.name, "a");
  const refused = await t.throwsAsync(users["jane"]!.client.delete({ ...CONFIG_MAP, name: "a" }), {
    instanceOf: ApiError,
  });
  t.is(refused.reason, "Forbidden");
  await users["joe"]!.client.delete(first);
  t.is(await client.find(first), undefined);
  await client.apply({ ...CONFIG_MAP, metadata: { name: "a" }, data: { k: "v" } });
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "new" } });
  await client.create({ ...CONFIG_MAP, metadata: { name: "b", namespace: "new" } });
  await plane.reset();
  t.is((await client.get<typeof widget>(first)).size, 3);
  t.is((await client.get<PlainObject>({ ...CONFIG_MAP, name: "a" }))["data"], undefined);
  t.is(await client.find({ apiVersion: "v1", kind: "Namespace", name: "new" }), undefined);
  t.deepEqual((await client.list("v1", "ConfigMap", { namespace: "new" })).length, 0);
});

test.serial("settled means that the garbage is gone and namespaces have what belongs to them", async (t) => {
  await using plane = await startControlPlane();
  const { client } = plane;
  const owner = await client.create<PlainObject>({ ...CONFIG_MAP, metadata: { name: "owner" } });
  const ownerReferences = [{ ...CONFIG_MAP, name: "owner", uid: owner.metadata["uid"] }];
  for (let i = 0; i < 20; i++)
    await client.create({ ...CONFIG_MAP, metadata: { name: `owned-${i}`, ownerReferences } });
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "new" } });
  await client.delete({ ...CONFIG_MAP, name: "owner" });
  await plane.settled();
  t.deepEqual(
    (await client.list("v1", "ConfigMap", { namespace: "default" })).map(({ metadata }) => metadata.name),
    ["kube-root-ca.crt"],
  );
  t.truthy(
    await client.find({ apiVersion: "v1", kind: "ServiceAccount", name: "default", namespace: "new" }),
  );
  await client.delete({ apiVersion: "v1", kind: "Namespace", name: "new" });
  await plane.settled();
  t.is(await client.find({ apiVersion: "v1", kind: "Namespace", name: "new" }), undefined);
});

test.serial("the client takes objects with optional fields, and whole objects as references", async (t) => {
  interface Model {
    apiVersion?: string;
    kind?: string;
    metadata?: { name?: string; namespace?: string; creationTimestamp?: Date };
    data?: Record<string, string>;
  }
  const map: Model = { ...CONFIG_MAP, metadata: { name: "a", namespace: "kube-system" } };
  const mutate = (one: Model) => Object.assign(one, { data: { k: "v" } });
  await using plane = await startControlPlane({ webhooks: { resources: ["configmaps"], mutate } });
  const { client } = plane;
  const uid: string = (await client.create(map)).metadata.uid;
  t.is((await client.get(map)).metadata.uid, uid);
  t.is((await client.find<Model>(map))?.data?.["k"], "v");
  await client.delete(map);
  t.is(await client.find(map), undefined);
  await t.throwsAsync(client.find(CONFIG_MAP), { message: /needs name or metadata.name/ });
  await t.throwsAsync(client.create({ metadata: { name: "a" } }), { message: /needs apiVersion and kind/ });
});

test.serial("fixtures may come from a cluster or a JSON stream, and what is dropped is named", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-manifests-"));
  t.teardown(() => rm(folder, { recursive: true }));
  const maps = [
    { ...CONFIG_MAP, metadata: { name: "a", resourceVersion: "1234" }, data: { k: '"}' } },
    { ...CONFIG_MAP, metadata: { name: "b" }, date: {} },
    { ...WIDGET, metadata: { name: "c" }, status: { ready: true } },
  ];
  const objects = join(folder, "all.json");
  await writeFile(objects, maps.map((one) => JSON.stringify(one)).join("\r\n"));
  const crds = parseAllDocuments(WIDGETS)[0]!.toJS();
  crds.spec.versions[0].subresources = { status: {} };
  const warnings: string[] = [];
  const log = (level: string, text: string) => void (level === "warn" && warnings.push(text));
  await using plane = await startControlPlane({ crds, objects, log });
  for (const one of maps) t.truthy(await plane.client.find(one));
  t.regex(
    warnings.join("\n"),
    /^\S+all.json: ConfigMap b: .*unknown field "date"\n.*Widget c: status is ignored/,
  );
});

test.serial("what can't be read is rejected by its name, and leaves nothing running", async (t) => {
  await t.throwsAsync(startControlPlane({ objects: "/no/such/file.yaml" }), {
    message: /^\/no\/such\/file\.yaml: ENOENT/,
  });
  const noKind = { metadata: { name: "a" } } as unknown as PlainObject;
  await t.throwsAsync(startControlPlane({ objects: noKind }), { message: /without apiVersion and kind/ });
});

const POD = { apiVersion: "v1", kind: "Pod" };
const containers = [{ name: "main", image: "any" }];

test.serial("nodes stay ready and pods run on when old Leases and statuses come back", async (t) => {
  const early = {
    ...POD,
    metadata: { name: "early" },
    spec: { containers, initContainers: [{ name: "i", image: "any" }] },
  };
  await using origin = await startControlPlane({ nodes: 1, objects: early });
  const { client, until } = origin;
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", namespace: "kube-node-lease" };
  await client.patch({ ...lease, name: "node-1" }, { spec: { renewTime: "2020-01-01T00:00:00.000000Z" } });
  const metadata = { labels: { changed: "yes" } };
  await client.patch({ apiVersion: "v1", kind: "Node", name: "node-1" }, { metadata });
  await origin.settled();
  await client.create({ ...POD, metadata: { name: "p" }, spec: { containers } });
  const phase = async () => ((await client.get({ ...POD, name: "p" })).status as { phase: string }).phase;
  t.true(await until(async () => (await phase()) === "Running"));
  const isRunning = async () => (await client.get(early)).status.phase === "Running";
  await until(isRunning);
  await origin.reset();
  t.true(await until(isRunning));
});

test.serial("a fork keeps the pods of its origin, and a reset revives those that have ended", async (t) => {
  const labels = { app: "web" };
  // The list of large pods arrives after that of their ReplicaSet.
  const template = { metadata: { labels, annotations: { large: "x".repeat(50_000) } }, spec: { containers } };
  const spec = { replicas: 8, selector: { matchLabels: labels }, template };
  const set = { apiVersion: "apps/v1", kind: "ReplicaSet", metadata: { name: "web" }, spec };
  const podOf = (name: string, annotations: object) => ({
    ...{ ...POD, metadata: { name, annotations } },
    spec: { containers, restartPolicy: "Never" },
  });
  const ended = podOf("ended", { "node.quorate/run-for": "ever" });
  const deleted = podOf("deleted", { "node.quorate/run-for": "ever", "node.quorate/stop-after": "20s" });
  await using origin = await startControlPlane({ nodes: 1, objects: [set, ended, deleted] });
  const running = async ({ client }: ControlPlane) =>
    (await client.list("v1", "Pod", { fieldSelector: "status.phase=Running" })).length;
  await origin.until(async () => (await running(origin)) === 10);
  await origin.until(async () => (await origin.client.get(set)).status.readyReplicas === 8);
  await using fork = await origin.fork();
  const { client, until } = fork;
  const finish = async (pod: PlainObject, code: string, phase: string) => {
    const annotations = { "node.quorate/run-for": "1ms", "node.quorate/exit-code": code };
    await client.patch(pod, { metadata: { annotations } });
    await until(async () => (await client.get(pod)).status.phase === phase);
  };
  await finish(ended, "1", "Failed");
  await fork.settled();
  const versions = await Promise.all(
    [origin, fork].map(async (plane) => (await plane.client.get(set)).metadata.resourceVersion),
  );
  t.is(versions[1], versions[0]);
  await client.delete(deleted);
  await fork.reset();
  t.is(await running(fork), 10);
  await finish(ended, "0", "Succeeded");
  await finish(deleted, "0", "Succeeded");
  await fork.settled();
  t.truthy(await client.find(deleted));
});

const WIDGET = { apiVersion: "example.com/v1", kind: "Widget" };

test.serial("a fork has the objects, past and users of its origin, and goes its own way", async (t) => {
  await using origin = await startControlPlane({
    crds: parseAllDocuments(WIDGETS)[0]!.toJS(),
    users: { jane: { clusterRole: "view", namespace: "team-a" } },
  });
  const owner = await origin.client.create<PlainObject>({ ...WIDGET, metadata: { name: "owner" }, size: 1 });
  const ownerReferences = [{ ...WIDGET, name: "owner", uid: owner.metadata["uid"] }];
  await origin.client.create({ ...WIDGET, metadata: { name: "owned", ownerReferences } });
  const asOf = origin.revision;
  await origin.client.patch({ ...WIDGET, name: "owner" }, { size: 2 });
  await origin.settled();
  await using fork = await origin.fork();
  const sizes = async ({ client }: ControlPlane, query = {}) =>
    (await client.list(WIDGET.apiVersion, WIDGET.kind, query)).map(({ size }) => size ?? 0);
  await origin.client.patch({ ...WIDGET, name: "owner" }, { size: 3 });
  t.deepEqual(
    [await sizes(fork), await sizes(fork, { asOf })],
    [
      [0, 2],
      [0, 1],
    ],
  );
  t.is((await fork.users["jane"]!.client.list("v1", "ConfigMap", { namespace: "team-a" })).length, 1);
  await fork.client.delete({ ...WIDGET, name: "owner" });
  await using second = await fork.fork();
  await Promise.all([fork.settled(), second.settled()]);
  t.deepEqual([await sizes(origin), await sizes(fork), await sizes(second)], [[0, 3], [], []]);
  await origin.client.delete({ ...WIDGET, name: "owner" });
  await origin.settled();
  t.deepEqual(await sizes(origin), []);
  await origin.stop();
  await fork.reset();
  t.deepEqual(await sizes(fork), [0, 2]);
  await t.throwsAsync(
    fork.until(() => 0, { timeoutMs: 1 }),
    { message: "after 1 ms the check gave 0" },
  );
});

test.serial("a fork's controllers don't wait for the kube-controller-manager of its origin", async (t) => {
  const leaseOf = (name: string) => ({
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name, namespace: "kube-system" },
    spec: {
      holderIdentity: "a",
      leaseDurationSeconds: 600,
      renewTime: new Date().toISOString().replace("Z", "000Z"),
    },
  });
  const objects = ["kube-controller-manager", "kube-scheduler", "operator"].map(leaseOf);
  await using origin = await startControlPlane({ objects });
  await using fork = await origin.fork();
  const leases = async ({ client }: ControlPlane) =>
    (await Promise.all(objects.map((one) => client.find(one)))).map((one) => one !== undefined);
  t.deepEqual(await leases(origin), [true, true, true]);
  for (let round = 0; round < 2; round++) {
    await fork.client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "a" } });
    await fork.settled();
    t.is((await fork.client.list("v1", "ServiceAccount", { namespace: "a" })).length, 1);
    t.deepEqual(await leases(fork), [false, false, true]);
    await fork.reset();
  }
});

test.serial("a project's webhook configuration is led to the port of its server", async (t) => {
  await using plane = await startControlPlane();
  const { certificate: cert, key } = await plane.issueServer();
  const server = createServer({ cert, key }, async (incoming, answer) => {
    const { request, ...review } = (await json(incoming)) as { request: { uid: string } };
    const response = { uid: request.uid, allowed: false, status: { message: `asked at ${incoming.url}` } };
    answer.setHeader("content-type", "application/json").end(JSON.stringify({ ...review, response }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  const hook = {
    ...{ name: "maps.example.com", sideEffects: "None", admissionReviewVersions: ["v1"] },
    clientConfig: { service: { namespace: "system", name: "webhook-service", path: "/judge" } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"], operations: ["CREATE"] }],
  };
  const kind = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
  await plane.addWebhooks({ ...kind, metadata: { name: "a" }, webhooks: [hook] }, server.address() as object);
  const map = { ...CONFIG_MAP, metadata: { name: "a" } };
  await t.throwsAsync(plane.client.create(map), { message: /asked at \/judge/ });
  await plane.reset();
  await plane.client.create(map);
  const withoutGroup = plane.addWebhooks({ resources: ["deployments"], validate: () => {} });
  await t.throwsAsync(withoutGroup, { message: /with its group/ });
});

test.serial("a disruption budget allows evictions until it is used up", async (t) => {
  await using plane = await startControlPlane({ nodes: 1 });
  const { client, until } = plane;
  const labels = { app: "web" };
  const selector = { matchLabels: labels };
  const template = { metadata: { labels }, spec: { containers } };
  const metadata = { name: "web" };
  await client.create({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { replicas: 3, selector, template },
  });
  const spec = { selector, maxUnavailable: "30%" };
  const budget = await client.create({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec,
  });
  await until(async () => (await client.get(budget)).status.disruptionsAllowed === 1);
  // The replacement of an evicted pod stays Pending.
  await client.patch({ apiVersion: "v1", kind: "Node", name: "node-1" }, { spec: { unschedulable: true } });
  const [first, second] = (await client.list("v1", "Pod")).map((pod) => pod.metadata.name);
  const evict = (name?: string) =>
    client.request("POST", `/api/v1/namespaces/default/pods/${name}/eviction`, {
      ...{ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } },
    });
  await evict(first);
  await until(async () => (await client.get(budget)).status.disruptedPods === undefined);
  t.like((await client.get(budget)).status, { expectedPods: 3, desiredHealthy: 2, currentHealthy: 2 });
  await t.throwsAsync(evict(second), { code: 429 });
});

test.serial("a pod waits for its claim, which gets a volume that fits or a new one", async (t) => {
  await using plane = await startControlPlane({ nodes: 1 });
  const { client, until } = plane;
  const inPhase = (object: PlainObject, phase: string) =>
    until(async () => (await client.get(object)).status.phase === phase);
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
  const pod = await client.create({ ...POD, metadata: { name: "p" }, spec: { containers, volumes } });
  const { message } = await until(
    async () => (await client.list("v1", "Event", { namespace: "default" }))[0],
  );
  t.regex(message, /persistentvolumeclaim "data" not found/);
  const accessModes = ["ReadWriteOnce"];
  const claimOf = (name: string, more = {}) =>
    client.create({
      ...{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name } },
      spec: { accessModes, resources: { requests: { storage: "3Gi" } }, ...more },
    });
  const data = await claimOf("data");
  await inPhase(pod, "Running");
  const volume = await client.create({
    ...{ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "static" } },
    spec: {
      accessModes,
      capacity: { storage: "10Gi" },
      storageClassName: "manual",
      hostPath: { path: "/data" },
    },
  });
  const manual = await claimOf("manual", { storageClassName: "manual" });
  await inPhase(manual, "Bound");
  t.is((await client.get(manual)).status.capacity.storage, "10Gi");
  for (const object of [pod, data, manual]) await client.delete(object);
  await inPhase(volume, "Released");
  await until(async () => (await client.list("v1", "PersistentVolume")).length === 1);
});

test.serial("Jobs fail by restarts and by policy, are suspended and resumed, and expire", async (t) => {
  await using plane = await startControlPlane({ nodes: 1 });
  const { client, until } = plane;
  const jobOf = (name: string, code: string, restartPolicy: string, more: object) => {
    const annotations = { "node.quorate/exit-code": code, "node.quorate/run-for": "10ms" };
    const template = { metadata: { annotations }, spec: { restartPolicy, containers } };
    return client.create({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name },
      spec: { template, ...more },
    });
  };
  const reasonOf = async (job: PlainObject, type: string) => {
    const conditions = async () =>
      (await client.get(job)).status.conditions as { type: string; reason: string }[];
    return (await until(async () => (await conditions()).find((one) => one.type === type))).reason;
  };
  const rules = [{ action: "FailJob", onExitCodes: { operator: "In", values: [42] } }];
  const restarts = await jobOf("restarts", "1", "OnFailure", { backoffLimit: 1 });
  const policy = await jobOf("policy", "42", "Never", { podFailurePolicy: { rules } });
  const held = await jobOf("held", "0", "Never", { suspend: true, ttlSecondsAfterFinished: 0 });
  t.is(await reasonOf(restarts, "Failed"), "BackoffLimitExceeded");
  t.is(await reasonOf(policy, "Failed"), "PodFailurePolicy");
  t.is(await reasonOf(held, "Suspended"), "JobSuspended");
  await client.patch(held, { spec: { suspend: false } });
  await until(async () => (await client.find(held)) === undefined);
});

test.serial("a reset leaves the Lease of a kube-controller-manager for as long as it runs", async (t) => {
  await using plane = await startControlPlane({
    users: { "kube-controller-manager": { clusterRole: "view" } },
  });
  const leases = ["kube-controller-manager", "kube-scheduler"].map((name) => ({
    ...{ apiVersion: "coordination.k8s.io/v1", kind: "Lease" },
    metadata: { name, namespace: "kube-system" },
  }));
  for (const lease of leases) await plane.client.create(lease);
  const watch = plane.users["kube-controller-manager"]!.client.watch("v1", "Namespace")[
    Symbol.asyncIterator
  ]();
  await watch.next();
  const afterReset = async () => {
    await plane.reset();
    return (await Promise.all(leases.map((one) => plane.client.find(one)))).map((one) => one !== undefined);
  };
  t.deepEqual(await afterReset(), [true, false]);
  await watch.return?.(undefined);
  await plane.until(async () => !(await afterReset())[0]);
});
