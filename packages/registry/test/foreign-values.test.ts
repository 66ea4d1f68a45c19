/** What a kube-apiserver has written into the store is served as it would serve it. */
import type { JsonObject, KubernetesObject } from "@quorate/object";
import { encodeProtobuf, isProtobuf, wrapProtobuf } from "@quorate/schema";
import test, { type ExecutionContext } from "ava";
import { context, openStores, schema } from "./support/open-stores.ts";

const put = (key: string, value: Uint8Array) => ({ key: Buffer.from(key), value });

async function served(t: ExecutionContext, key: string, value: Uint8Array, group: string, resource: string) {
  const { kv, stores } = await openStores(t);
  await kv.put(put(key, value));
  const { items } = await stores.store(group, resource).list({ namespace: "" });
  t.is(items.length, 1);
  return JSON.parse(items[0]!.json.toString()) as JsonObject;
}

test("protobuf values are read, and what they leave out is filled in", async (t) => {
  const claim = { metadata: { name: "a", namespace: "n" }, spec: { storageClassName: "s", resources: {} } };
  const gvk = { group: "", version: "v1", kind: "PersistentVolumeClaim" };
  const value = encodeProtobuf(schema, gvk, { kind: gvk.kind, apiVersion: "v1", ...claim } as JsonObject);
  const read = await served(t, "/registry/persistentvolumeclaims/n/a", value, "", "persistentvolumeclaims");
  t.deepEqual([read.kind, read.apiVersion], [gvk.kind, "v1"]);
  t.deepEqual(read.status, { phase: "Pending" });
  t.is((read.spec as JsonObject).volumeMode, "Filesystem");
  t.is((read.metadata as JsonObject).resourceVersion, "2");
});

test("a CRD is v1, whatever version it was stored in", async (t) => {
  const columns = [{ name: "Age", type: "date", JSONPath: ".metadata.creationTimestamp" }];
  const stored = {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1beta1",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      version: "v1",
      names: { plural: "widgets", kind: "Widget" },
      scope: "Namespaced",
      validation: { openAPIV3Schema: { type: "object" } },
      subresources: { status: {} },
      additionalPrinterColumns: columns,
      selectableFields: [{ jsonPath: ".color" }],
      versions: [
        { name: "v1", served: true, storage: true },
        { name: "v2", served: true, storage: false, schema: { openAPIV3Schema: { type: "string" } } },
      ],
      conversion: {
        strategy: "Webhook",
        webhookClientConfig: { url: "https://a" },
        conversionReviewVersions: ["v1"],
      },
      preserveUnknownFields: false,
    },
  };
  const key = "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com";
  const value = Buffer.from(JSON.stringify(stored));
  const read = await served(t, key, value, "apiextensions.k8s.io", "customresourcedefinitions");
  t.is(read.apiVersion, "apiextensions.k8s.io/v1");
  const { versions, conversion, ...rest } = read.spec as JsonObject;
  const jsonPath = ".metadata.creationTimestamp";
  const shared = {
    subresources: { status: {} },
    additionalPrinterColumns: [{ name: "Age", type: "date", jsonPath }],
    selectableFields: [{ jsonPath: ".color" }],
  };
  t.deepEqual(versions, [
    { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } }, ...shared },
    { name: "v2", served: true, storage: false, schema: { openAPIV3Schema: { type: "string" } }, ...shared },
  ]);
  const webhook = { clientConfig: { url: "https://a" }, conversionReviewVersions: ["v1"] };
  t.deepEqual(conversion, { strategy: "Webhook", webhook });
  t.deepEqual(Object.keys(rest).sort(), ["group", "names", "scope"]);
});

test("JSON with its fields in another order is served in ours", async (t) => {
  const value = Buffer.from(
    '{"data":{"k":"v"},"metadata":{"namespace":"n","name":"a"},"apiVersion":"v1","kind":"ConfigMap"}',
  );
  const read = await served(t, "/registry/configmaps/n/a", value, "", "configmaps");
  t.deepEqual(Object.keys(read), ["kind", "apiVersion", "metadata", "data"]);
  t.is((read.metadata as JsonObject).resourceVersion, "2");
});

test("claim templates say what they are, stored by others or created here", async (t) => {
  const resources = { requests: { storage: "1Gi" } };
  const claims = [{ metadata: { name: "d" }, spec: { accessModes: ["ReadWriteOnce"], resources } }];
  const labels = { a: "b" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const set = {
    kind: "StatefulSet",
    apiVersion: "apps/v1",
    metadata: { name: "a", namespace: "n" },
    spec: { serviceName: "s", selector: { matchLabels: labels }, template, volumeClaimTemplates: claims },
  } as unknown as KubernetesObject;
  const gvk = { group: "apps", version: "v1", kind: "StatefulSet" };
  const value = encodeProtobuf(schema, gvk, set as unknown as JsonObject);
  const read = await served(t, "/registry/statefulsets/n/a", value, "apps", "statefulsets");
  const { stores } = await openStores(t);
  const { spec } = structuredClone(read);
  for (const claim of (spec as JsonObject).volumeClaimTemplates as JsonObject[]) {
    delete claim.kind;
    delete claim.apiVersion;
  }
  const fresh = { ...set, metadata: { name: "a", namespace: "n" }, spec } as unknown as KubernetesObject;
  const created = (await stores.store("apps", "statefulsets").create(fresh, context("n"))).decode();
  for (const object of [read, created as unknown as JsonObject]) {
    const [claim] = (object.spec as JsonObject).volumeClaimTemplates as JsonObject[];
    t.deepEqual([claim!.kind, claim!.apiVersion], ["PersistentVolumeClaim", "v1"]);
  }
});

test("an object whose JSON is beyond the store's limit is stored as protobuf", async (t) => {
  const { kv, stores } = await openStores(t);
  const store = stores.store("", "configmaps");
  const data = { rows: '"a"\n'.repeat(260_000) };
  const made = await store.create(
    { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a" }, data },
    context("n"),
  );
  const isStoredAsProtobuf = async () =>
    isProtobuf((await kv.range({ key: Buffer.from("/registry/configmaps/n/a") })).kvs[0]!.value);
  t.true((made.decode().data as typeof data).rows === data.rows);
  t.true(await isStoredAsProtobuf());
  const same = await store.update("n", "a", (current) => current!, context("n"));
  t.is(same.object.revision, made.revision, "a no-op update writes nothing");
  await store.update("n", "a", (current) => ({ ...current!, data: { rows: "" } }), context("n"));
  t.deepEqual((await store.get("n", "a")).decode().data, { rows: "" });
});

test("a value in our protobuf keeps its bytes, and is served as it is", async (t) => {
  const { kv, stores } = await openStores(t);
  const value = Buffer.from(
    "azhzAAoPCgJ2MRIJQ29uZmlnTWFwEh0KEwoBYRIAGgFuIgAqAXUyADgAQgASBgoBaxIBdg==",
    "base64",
  );
  await kv.put({ key: Buffer.from("/registry/configmaps/n/a"), value });
  const store = stores.store("", "configmaps");
  const stored = await store.get("n", "a");
  const metadata = { name: "a", namespace: "n", uid: "u", resourceVersion: String(stored.revision) };
  t.truthy(stored.message);
  t.like(JSON.parse(stored.json.toString()), { kind: "ConfigMap", metadata, data: { k: "v" } });
  const same = await store.update("n", "a", (current) => current!, context("n"));
  t.is(same.object.revision, stored.revision);
});

test("an unsafe deletion removes what can't be read, and nothing else", async (t) => {
  const { kv, configMaps } = await openStores(t);
  const remove = (name: string, dryRun = false) =>
    configMaps.delete("n", name, { ignoreReadErrors: true }, { ...context("n"), dryRun });
  const ours = '{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"a"';
  const values = { encrypted: "k8s:enc:aescbc:v1:lost:abc", cut: ours, good: `${ours}}}` };
  for (const [name, value] of Object.entries(values))
    await kv.put(put(`/registry/configmaps/n/${name}`, Buffer.from(value)));
  await t.throwsAsync(remove("good"), { message: /unsafe deletion is not allowed/ });
  await remove("encrypted", true);
  for (const name of ["encrypted", "cut"]) t.true((await remove(name)).deleted);
  await t.throwsAsync(remove("cut"), { message: /not found/ });
  t.deepEqual(
    (await configMaps.list({ namespace: "" })).items.map(({ name }) => name),
    ["good"],
  );
});

/** A protobuf field: a varint below 128, or the concatenation of its parts. */
function field(number: number, ...parts: (string | Buffer)[] | [number]): Buffer {
  if (typeof parts[0] === "number") return Buffer.from([number << 3, parts[0]]);
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  const { length } = bytes;
  const size = length < 128 ? [length] : [(length & 127) | 128, length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...size]), bytes]);
}

/** Stores an object in an old version, as JSON and as protobuf, and gives what both are served as. */
async function servedFrom(t: ExecutionContext, name: string, json: object, ...fields: Buffer[]) {
  const [apiVersion, kind, movedTo] = name.split(" ") as [string, string, string?];
  const [oldGroup, version] = apiVersion.split("/") as [string, string];
  const group = movedTo ?? oldGroup;
  const { resource, keyPrefix, namespaced } = schema.findResourceOfKind(group, "v1", kind)!;
  const metadata = { name: "a", namespace: namespaced ? "n" : "" };
  const message = Buffer.concat([field(1, field(1, "a"), field(3, metadata.namespace)), ...fields]);
  const key = `${keyPrefix}${namespaced ? "n/" : ""}a`;
  const text = Buffer.from(JSON.stringify({ kind, apiVersion, metadata, ...json }));
  const read = await served(t, key, text, group, resource);
  t.is(read.apiVersion, `${group}/v1`);
  const protobuf = wrapProtobuf({ group: oldGroup, version, kind }, message);
  t.deepEqual(await served(t, key, protobuf, group, resource), read);
  return read;
}

test("an old version with the fields of v1 is read as v1", async (t) => {
  const spec = { cidrs: ["10.96.0.0/16"] };
  const cidr = field(2, field(1, "10.96.0.0/16"));
  t.like(await servedFrom(t, "networking.k8s.io/v1beta1 ServiceCIDR", { spec }, cidr), { spec });
  const request = await servedFrom(
    t,
    "certificates.k8s.io/v1beta1 PodCertificateRequest",
    { spec: { signerName: "a/b", pkixPublicKey: "YQ==" } },
    field(2, field(1, "a/b"), field(9, "a")),
  );
  t.like(request.spec, { signerName: "a/b", pkixPublicKey: undefined });
});

test("an old version whose fields are not known is an error", async (t) => {
  const gvk = { group: "rbac.authorization.k8s.io", version: "v1alpha9", kind: "ClusterRole" };
  const value = wrapProtobuf(gvk, field(1, field(1, "a")));
  await t.throwsAsync(served(t, "/registry/clusterroles/a", value, gvk.group, "clusterroles"), {
    message: /no kind "ClusterRole" is registered for version "rbac.authorization.k8s.io\/v1alpha9"/,
  });
});

test("workloads of apps/v1beta1 and extensions keep their removed fields and their defaults", async (t) => {
  const labels = { app: "a" };
  const template = { metadata: { labels } };
  const labelled = field(1, field(11, field(1, "app"), field(2, "a")));
  for (const [name, revisionHistoryLimit, maxSurge] of [
    ["apps/v1beta1 Deployment", 2, "25%"],
    ["extensions/v1beta1 Deployment apps", 2 ** 31 - 1, 1],
  ] as const) {
    const json = { spec: { template, rollbackTo: { revision: 3 } } };
    t.like(await servedFrom(t, name, json, field(2, field(3, labelled), field(8, field(1, 3)))), {
      metadata: { labels, annotations: { "deprecated.deployment.rollback.to": "3" } },
      spec: {
        selector: { matchLabels: labels },
        revisionHistoryLimit,
        strategy: { rollingUpdate: { maxSurge } },
      },
    });
  }
  const json = { spec: { templateGeneration: 4 } };
  t.like(await servedFrom(t, "extensions/v1beta1 DaemonSet apps", json, field(2, field(5, 4))), {
    metadata: { annotations: { "deprecated.daemonset.template.generation": "4" } },
    spec: { updateStrategy: { type: "OnDelete" }, templateGeneration: undefined },
  });
  t.like((await servedFrom(t, "apps/v1beta1 StatefulSet", {})).spec, {
    updateStrategy: { type: "OnDelete" },
  });
  t.like((await servedFrom(t, "apps/v1beta2 StatefulSet", {})).spec, {
    updateStrategy: { type: "RollingUpdate" },
  });
});

test("v1alpha1 of RBAC and RuntimeClass is read by its own protobuf numbers", async (t) => {
  const group = "rbac.authorization.k8s.io";
  const rules = [{ verbs: ["get"], apiGroups: ["apps"], resources: ["deployments"] }];
  const rule = field(2, field(1, "get"), field(3, "apps"), field(4, "deployments"));
  t.like(await servedFrom(t, `${group}/v1alpha1 Role`, { rules }, rule), { rules });
  const { subjects } = await servedFrom(
    t,
    `${group}/v1alpha1 RoleBinding`,
    { subjects: [{ kind: "User", apiVersion: "v1", name: "*" }] },
    field(2, field(1, "User"), field(2, "v1"), field(3, "*")),
  );
  t.deepEqual(subjects, [{ kind: "Group", apiGroup: group, name: "system:authenticated" }]);
  const json = { spec: { runtimeHandler: "kata" } };
  const runtimeClass = await servedFrom(
    t,
    "node.k8s.io/v1alpha1 RuntimeClass",
    json,
    field(2, field(1, "kata")),
  );
  t.like(runtimeClass, { handler: "kata", spec: undefined, overhead: undefined });
});

test("a v1beta1 Ingress keeps its backends", async (t) => {
  const paths = [{ backend: { serviceName: "b", servicePort: "web" } }];
  const named = field(2, field(1, "b"), field(2, field(1, 1), field(3, "web")));
  const { spec } = await servedFrom(
    t,
    "networking.k8s.io/v1beta1 Ingress",
    { spec: { backend: { serviceName: "a", servicePort: 80 }, rules: [{ http: { paths } }] } },
    field(2, field(1, field(1, "a"), field(2, field(2, 80))), field(3, field(2, field(1, field(1, named))))),
  );
  const backend = { service: { name: "b", port: { name: "web" } } };
  t.deepEqual(spec, {
    defaultBackend: { service: { name: "a", port: { number: 80 } } },
    rules: [{ http: { paths: [{ pathType: "ImplementationSpecific", backend }] } }],
  });
});

test("a v1beta1 EndpointSlice keeps its zones and hints", async (t) => {
  const topology = { "topology.kubernetes.io/zone": "z", "kubernetes.io/hostname": "h", rack: "r" };
  const labels = Object.entries(topology).map(([key, value]) => field(5, field(1, key), field(2, value)));
  const kept = {
    addresses: ["10.0.0.1"],
    conditions: {},
    nodeName: "h",
    hints: { forZones: [{ name: "y" }] },
  };
  const { endpoints } = await servedFrom(
    t,
    "discovery.k8s.io/v1beta1 EndpointSlice",
    { endpoints: [{ ...kept, topology }] },
    field(2, field(1, "10.0.0.1"), ...labels, field(6, "h"), field(7, field(1, field(1, "y")))),
  );
  t.deepEqual(endpoints, [{ ...kept, zone: "z", deprecatedTopology: { rack: "r" } }]);
});

test("the empty selector of a v1beta1 PodDisruptionBudget still matches no pod", async (t) => {
  const name = "policy/v1beta1 PodDisruptionBudget";
  const key = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
  const none = await servedFrom(t, name, { spec: { selector: {} } }, field(2, field(2, "")));
  t.deepEqual(none.spec, { selector: { matchExpressions: [{ key, operator: "Exists" }] } });
  const selector = { matchExpressions: [{ key, operator: "DoesNotExist" }] };
  const expression = field(2, field(1, key), field(2, "DoesNotExist"));
  const all = await servedFrom(t, name, { spec: { selector } }, field(2, field(2, expression)));
  t.deepEqual(all.spec, { selector: {} });
  t.deepEqual((await servedFrom(t, name, {})).spec, {});
});

test("old priority levels keep their shares, and old webhooks their defaults", async (t) => {
  for (const [version, name, stored, nominalConcurrencyShares] of [
    ["v1beta2", "assuredConcurrencyShares", 7, 7],
    ["v1beta3", "nominalConcurrencyShares", 0, 30],
  ] as const) {
    const { spec } = await servedFrom(
      t,
      `flowcontrol.apiserver.k8s.io/${version} PriorityLevelConfiguration`,
      { spec: { limited: { [name]: stored } } },
      field(2, field(2, field(1, stored))),
    );
    t.like(spec, { limited: { nominalConcurrencyShares } });
  }
  const name = "admissionregistration.k8s.io/v1beta1 ValidatingWebhookConfiguration";
  const { webhooks } = await servedFrom(t, name, { webhooks: [{ name: "w" }] }, field(2, field(1, "w")));
  t.like(webhooks, [{ failurePolicy: "Ignore", matchPolicy: "Exact", timeoutSeconds: 30 }]);
});

test("the size of a resource does not drift as another server's values are read and replaced", async (t) => {
  const { kv, stores, configMaps } = await openStores(t);
  const gvk = { group: "", version: "v1", kind: "ConfigMap" };
  const value = encodeProtobuf(schema, gvk, { metadata: { name: "a", namespace: "n" } });
  for (let i = 0; i < 10; i++) {
    await kv.put(put("/registry/configmaps/n/a", value));
    await configMaps.get("n", "a");
  }
  t.is(stores.findExtent(schema.findResource("", "v1", "configmaps")!)!.averageBytes, value.length);
});
