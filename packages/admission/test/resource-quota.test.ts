import { ManualClock } from "@quorate/base";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import { usageOf } from "../src/plugins/limits/quota-usage.ts";
import { type AdmissionFixture, account, pod } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

async function addQuota(
  fixture: AdmissionFixture,
  hard: Record<string, string>,
  spec: Record<string, unknown> = {},
  name = "quota",
): Promise<void> {
  if (name === "quota") await fixture.add(account("default"));
  const entry = { manager: "m", operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" } as const;
  const metadata = { name, namespace: "default", managedFields: [{ ...entry, fieldsV1: { "f:spec": {} } }] };
  await fixture.add({ kind: "ResourceQuota", apiVersion: "v1", metadata, spec: { hard, ...spec } as never });
  const used = Object.fromEntries(Object.keys(hard).map((key) => [key, "0"]));
  const context = { namespace: "default", subresource: "status", now: "2026-01-01T00:00:00Z" } as const;
  await fixture.stores
    .store("", "resourcequotas")
    .update("default", name, (current) => ({ ...current!, status: { hard, used } }), {
      ...context,
      userName: "",
      userGroups: [],
      dryRun: false,
    });
}

async function usedOf(fixture: AdmissionFixture): Promise<unknown> {
  return (await fixture.stores.store("", "resourcequotas").get("default", "quota")).decode().status!.used;
}

const configMap: KubernetesObject = { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "c" } };

function asking(cpu: string): KubernetesObject {
  const resources = { requests: { cpu }, limits: { cpu } };
  return pod({ containers: [{ name: "main", image: "nginx", resources }] });
}

test(
  "objects are counted until there is no room for more",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { "count/configmaps": "2", configmaps: "5" });
    await fixture.admit(configMap);
    await fixture.admit(configMap);
    t.deepEqual(await usedOf(fixture), { configmaps: "2", "count/configmaps": "2" });
    const { metadata } = (await fixture.stores.store("", "resourcequotas").get("default", "quota")).decode();
    t.truthy(metadata.managedFields?.find(({ manager }) => manager === "kube-apiserver"));
    const refusal = await rejectionOf(t, () => fixture.admit(configMap));
    t.is(refusal.code, 403);
    const texts = "requested: count/configmaps=1, used: count/configmaps=2, limited: count/configmaps=2";
    t.is(refusal.message, `configmaps "c" is forbidden: exceeded quota: quota, ${texts}`);
  }),
);

test(
  "writes at once never take more than there is",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "3" });
    const tries = Array.from({ length: 8 }, () =>
      fixture.admit(configMap).then(
        () => 1,
        () => 0,
      ),
    );
    const admitted: number[] = await Promise.all(tries);
    t.is(
      admitted.reduce((a, b) => a + b, 0),
      3,
    );
    t.deepEqual(await usedOf(fixture), { configmaps: "3" });
  }),
);

test(
  "pods are charged for what they ask, and must say it where it is bounded",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { "requests.cpu": "1", pods: "5" });
    await fixture.admit(asking("600m"));
    t.deepEqual(await usedOf(fixture), { pods: "1", "requests.cpu": "600m" });
    const refusal = await rejectionOf(t, () => fixture.admit(asking("500m")));
    t.true(
      refusal.message.includes(
        "requested: requests.cpu=500m, used: requests.cpu=600m, limited: requests.cpu=1",
      ),
    );
    const silent = await rejectionOf(t, () => fixture.admit(pod()));
    t.true(silent.message.endsWith("failed quota: quota: must specify requests.cpu for: main"));
  }),
);

/** Whether a claim may grow at all is another plugin's business. */
/** Changes a quota's status as another server would, just before the next charge is written. */
function changeBeforeCharge(fixture: AdmissionFixture, name: string, status: JsonObject): void {
  const quotas = fixture.stores.store("", "resourcequotas");
  const { update } = quotas;
  quotas.update = async (...call) => {
    quotas.update = update;
    await quotas.update("default", name, (quota) => ({ ...quota!, status }), call[3]);
    return quotas.update(...call);
  };
}

test(
  "a limit that is removed during admission denies nothing",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "5", "count/configmaps": "5" });
    changeBeforeCharge(fixture, "quota", { hard: { configmaps: "5" }, used: { configmaps: "0" } });
    await fixture.admit(configMap);
    t.deepEqual(await usedOf(fixture), { configmaps: "1" });
  }),
);

test(
  "a write that loses the last room of one quota to another server is not charged to the others",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "100" });
    await addQuota(fixture, { configmaps: "1" }, {}, "tight");
    changeBeforeCharge(fixture, "tight", { hard: { configmaps: "1" }, used: { configmaps: "1" } });
    t.regex((await rejectionOf(t, () => fixture.admit(configMap))).message, /exceeded quota: tight/);
    t.deepEqual(await usedOf(fixture), { configmaps: "0" });
  }),
);

const NO_RESIZE = { disabled: ["PersistentVolumeClaimResize"] };

test(
  "an update is charged for what it adds",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { "requests.storage": "3Gi" });
    const claim = (storage: string): KubernetesObject => ({
      kind: "PersistentVolumeClaim",
      apiVersion: "v1",
      metadata: { name: "c", namespace: "default" },
      spec: { storageClassName: "", resources: { requests: { storage } } },
    });
    await fixture.admit(claim("2Gi"));
    await fixture.admit(claim("3Gi"), { operation: "UPDATE", oldObject: claim("2Gi") });
    t.deepEqual(await usedOf(fixture), { "requests.storage": "3Gi" });
    const update = { operation: "UPDATE", oldObject: claim("3Gi") } as const;
    await t.notThrowsAsync(() => fixture.admit(claim("3Gi"), update));
    t.true(
      (await rejectionOf(t, () => fixture.admit(claim("4Gi"), update))).message.includes("exceeded quota"),
    );
  }, NO_RESIZE),
);

test(
  "a claim for devices is charged for each class, at most for what its choices could come to",
  withFixture(async (t, fixture) => {
    const gold = "gold.deviceclass.resource.k8s.io/devices";
    const tin = "tin.deviceclass.resource.k8s.io/devices";
    await addQuota(fixture, { "count/resourceclaims.resource.k8s.io": "5", [gold]: "40", [tin]: "5" });
    const exactly = (deviceClassName: string, allocationMode: string, count?: number) => ({
      deviceClassName,
      allocationMode,
      ...(count === undefined ? undefined : { count }),
    });
    const claim = (...requests: object[]): KubernetesObject => ({
      kind: "ResourceClaim",
      apiVersion: "resource.k8s.io/v1",
      metadata: { name: "c", namespace: "default" },
      spec: { devices: { requests: requests as never } },
    });
    await fixture.admit(
      claim(
        { name: "a", exactly: exactly("gold", "ExactCount", 2) },
        {
          name: "b",
          firstAvailable: [
            { name: "x", ...exactly("gold", "ExactCount", 1) },
            { name: "y", ...exactly("gold", "ExactCount", 3) },
            { name: "z", ...exactly("tin", "ExactCount", 4) },
          ],
        },
      ),
    );
    t.deepEqual(await usedOf(fixture), {
      "count/resourceclaims.resource.k8s.io": "1",
      [gold]: "5",
      [tin]: "4",
    });
    await fixture.admit(claim({ name: "a", exactly: exactly("gold", "All") }));
    t.is(((await usedOf(fixture)) as Record<string, string>)[gold], "37");
    const more = claim({ name: "a", exactly: exactly("gold", "ExactCount", 4) });
    t.true((await rejectionOf(t, () => fixture.admit(more))).message.includes(`requested: ${gold}=4`));
  }),
);

test(
  "a quota with scopes is about the pods in them alone",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { pods: "0" }, { scopes: ["BestEffort"] });
    await t.notThrowsAsync(() => fixture.admit(asking("1")));
    await t.notThrowsAsync(() => fixture.admit(configMap));
    t.true((await rejectionOf(t, () => fixture.admit(pod()))).message.includes("exceeded quota"));
  }),
);

test(
  "a dry run takes nothing",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "1" });
    await fixture.admit(configMap, { dryRun: true });
    t.deepEqual(await usedOf(fixture), { configmaps: "0" });
  }),
);

test(
  "what one quota refuses is not charged to another",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "5" });
    await addQuota(fixture, { configmaps: "0" }, {}, "tight");
    t.regex((await rejectionOf(t, () => fixture.admit(configMap))).message, /exceeded quota: tight/);
    t.deepEqual(await usedOf(fixture), { configmaps: "0" });
  }),
);

test(
  "a pod that is older than a quota can still be updated",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { "requests.cpu": "1" });
    await t.notThrowsAsync(fixture.admit(pod({}), { operation: "UPDATE", oldObject: pod({}) }));
  }),
);

test(
  "claims are counted by their class of attributes",
  withFixture(async (t, fixture) => {
    const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator: "In", values: ["gold"] }];
    await addQuota(fixture, { persistentvolumeclaims: "5" }, { scopeSelector: { matchExpressions } });
    for (const volumeAttributesClassName of ["gold", "tin"]) {
      await fixture.admit({
        ...configMap,
        kind: "PersistentVolumeClaim",
        spec: { volumeAttributesClassName },
      });
    }
    t.deepEqual(await usedOf(fixture), { persistentvolumeclaims: "1" });
  }),
);

test(
  "a burst gets all the room that there is, in a few writes, and what is refused uses up nothing",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { configmaps: "200" });
    await addQuota(fixture, { configmaps: "110" }, {}, "tight");
    const quotas = fixture.stores.store("", "resourcequotas");
    const { revision } = await quotas.get("default", "tight");
    const tries = await Promise.allSettled(Array.from({ length: 120 }, () => fixture.admit(configMap)));
    t.is(tries.filter(({ status }) => status === "fulfilled").length, 110);
    t.deepEqual(await usedOf(fixture), { configmaps: "110" });
    t.true((await quotas.get("default", "tight")).revision - revision < 10);
  }),
);

test(
  "devices count as their class's extended resource, once where a pod has asked for them",
  withFixture(async (t, fixture) => {
    const [named, implied] = ["requests.example.com/gpu", "requests.deviceclass.resource.kubernetes.io/gpu"];
    await addQuota(fixture, { [named]: "3", [implied]: "9" });
    const apiVersion = "resource.k8s.io/v1";
    const spec = { extendedResourceName: "example.com/gpu" };
    await fixture.add({ kind: "DeviceClass", apiVersion, metadata: { name: "gpu" }, spec });
    const exactly = { deviceClassName: "gpu", allocationMode: "ExactCount", count: 2 };
    const claim = (name: string, more = {}): KubernetesObject => ({
      ...{ kind: "ResourceClaim", apiVersion, metadata: { name, ...more } },
      spec: { devices: { requests: [{ name: "r", exactly }] } },
    });
    await fixture.admit(claim("a"));
    t.deepEqual(await usedOf(fixture), { [named]: "2", [implied]: "2" });
    const resources = { limits: { "example.com/gpu": "2" }, requests: { "example.com/gpu": "2" } };
    const { metadata } = await fixture.add(pod({ containers: [{ name: "c", image: "i", resources }] }));
    const ofPod = {
      annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid: metadata.uid, controller: true }],
    };
    await fixture.add(await fixture.admit(claim("b", ofPod)));
    t.deepEqual(await usedOf(fixture), { [named]: "2", [implied]: "4" });
    t.regex((await rejectionOf(t, () => fixture.admit(claim("c", ofPod)))).message, /exceeded quota/);
  }),
);

test(
  "growing back to what a pod or a volume still has costs nothing",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { cpu: "0", "requests.storage": "0" });
    const status = { containerStatuses: [{ name: "main", resources: { requests: { cpu: "2" } } }] };
    const oldObject = { ...asking("1"), status };
    const resize = (cpu: string) =>
      fixture.admit({ ...asking(cpu), status }, { operation: "UPDATE", subresource: "resize", oldObject });
    await resize("2");
    t.regex((await rejectionOf(t, () => resize("3"))).message, /requested: cpu=1,/);
    const kind = { kind: "StorageClass", apiVersion: "storage.k8s.io/v1" };
    await fixture.add({ ...kind, metadata: { name: "s" }, provisioner: "p", allowVolumeExpansion: true });
    const claim = (storage: string): KubernetesObject => ({
      ...{ kind: "PersistentVolumeClaim", apiVersion: "v1", metadata: { name: "c" } },
      spec: { storageClassName: "s", resources: { requests: { storage } } },
      status: { phase: "Bound", allocatedResources: { storage: "2Gi" } },
    });
    const grow = () => fixture.admit(claim("3Gi"), { operation: "UPDATE", oldObject: claim("1Gi") });
    t.regex((await rejectionOf(t, grow)).message, /requested: requests.storage=1Gi,/);
  }),
);

test(
  "custom resources count whatever they are called",
  withFixture(async (t, fixture) => {
    await addQuota(fixture, { "count/bindings.example.com": "0" });
    const resource = { ...fixture.request(configMap).resource, group: "example.com", resource: "bindings" };
    t.regex((await rejectionOf(t, () => fixture.admit(configMap, { resource }))).message, /exceeded quota/);
  }),
);

const retryClock = new ManualClock();

test(
  "a write that is tried again is charged only for what it needs more",
  withFixture(
    async (t, fixture) => {
      await addQuota(fixture, { services: "5", "services.nodeports": "5" });
      const service = (type: string, ...ports: number[]): KubernetesObject => ({
        kind: "Service",
        apiVersion: "v1",
        metadata: { name: "s" },
        spec: { type, ports: ports.map((port) => ({ port })) },
      });
      const [a, b] = [{}, {}];
      for (const origin of [a, a, b]) await fixture.admit(service("ClusterIP", 80), { origin });
      const update = { operation: "UPDATE", oldObject: service("ClusterIP", 80), origin: {} } as const;
      for (const ports of [[80], [80], [80, 81]]) await fixture.admit(service("NodePort", ...ports), update);
      t.deepEqual(await usedOf(fixture), { services: "2", "services.nodeports": "2" });
      retryClock.advance(2_000);
      await fixture.admit(service("ClusterIP", 80), { origin: a });
      t.deepEqual(
        await usedOf(fixture),
        { services: "3", "services.nodeports": "2" },
        "an old charge may be gone",
      );
    },
    { clock: retryClock },
  ),
);

const LIMITED_CPU = {
  kind: "ResourceQuotaConfiguration",
  apiVersion: "apiserver.config.k8s.io/v1",
  limitedResources: [{ resource: "pods", matchContains: ["cpu"] }],
};

test(
  "an update needs a quota for a limited resource only if it adds usage",
  withFixture(
    async (t, fixture) => {
      const resize = (cpu: string) =>
        fixture.admit(asking(cpu), { operation: "UPDATE", subresource: "resize", oldObject: asking("2") });
      await t.notThrowsAsync(resize("1"));
      t.regex((await rejectionOf(t, () => resize("3"))).message, /insufficient quota to consume/);
    },
    { configurations: { ResourceQuota: LIMITED_CPU } },
  ),
);

test("overhead is not added to a limit of zero, which means none", (t) => {
  const object = asking("0");
  object.spec!.overhead = { cpu: "100m" };
  const usage = usageOf(object, { group: "", resource: "pods" });
  t.deepEqual([usage.get("requests.cpu"), usage.get("limits.cpu")].map(String), ["100m", "0"]);
});
