import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { type KubernetesObject, textOf } from "@quorate/object";
import type { KindStrategy, StrategyContext } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { strategyFor } from "../src/strategy-for.ts";
import { decoded } from "./support/decoded.ts";

const schema = builtinSchema();
const context: StrategyContext = {
  namespace: "ns",
  subresource: "",
  now: "2026-01-01T00:00:00Z",
  userName: "tester",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
};

function strategyOf(group: string, version: string, kind: string): KindStrategy {
  const resources = [...schema.resources()];
  return strategyFor(
    resources.find((one) => one.group === group && one.version === version && one.kind === kind)!,
  );
}

const object = (kind: string, apiVersion: string, spec: object, metadata: object = {}) =>
  decoded({ kind, apiVersion, metadata: { name: "a", namespace: "ns", ...metadata }, spec });

test("a job without labels has those of its pods, as it has when kube-apiserver reads it", (t) => {
  const strategy = strategyOf("batch", "v1", "Job");
  const bare = object("Job", "batch/v1", { template: {} }, { uid: "u" });
  strategy.prepareForCreate(bare, context);
  t.deepEqual(bare.metadata.labels, {
    "job-name": "a",
    "batch.kubernetes.io/job-name": "a",
    "controller-uid": "u",
    "batch.kubernetes.io/controller-uid": "u",
  });
  const labelled = object("Job", "batch/v1", { template: {} }, { uid: "u", labels: { own: "1" } });
  strategy.prepareForCreate(labelled, context);
  t.deepEqual(labelled.metadata.labels, { own: "1" });
});

test("a workload without a selector is told that it does not match either", (t) => {
  const errors = strategyOf("apps", "v1", "Deployment").validateCreate(
    object("Deployment", "apps/v1", { template: {} }),
    context,
  );
  const about = errors
    .filter(({ field }) => /selector|labels/.test(field))
    .map(({ field, type }) => [field, type]);
  t.deepEqual(about, [
    ["spec.selector", "Required"],
    ["spec.template.metadata.labels", "Invalid"],
  ]);
});

test("what an autoscaler scales has a group, but for replication controllers and what was there before", (t) => {
  const strategy = strategyOf("autoscaling", "v2", "HorizontalPodAutoscaler");
  const scaler = (kind: string, apiVersion: string) =>
    object(
      "HorizontalPodAutoscaler",
      "autoscaling/v2",
      { maxReplicas: 1, scaleTargetRef: { kind, name: "a", apiVersion } },
      { resourceVersion: "1", uid: "u", creationTimestamp: context.now },
    );
  const created = (kind: string, apiVersion: string) =>
    strategy.validateCreate(scaler(kind, apiVersion), context).map(({ field }) => field);
  t.deepEqual(created("Deployment", "apps/v1"), []);
  t.deepEqual(created("ReplicationController", "v1"), []);
  t.deepEqual(created("Deployment", "v1"), ["spec.scaleTargetRef.apiVersion"]);
  t.deepEqual(created("Deployment", "a/b/c"), ["spec.scaleTargetRef.apiVersion"]);
  const old = scaler("Deployment", "");
  t.deepEqual(strategy.validateUpdate(structuredClone(old), old, context), []);
  t.is(strategy.validateUpdate(scaler("Deployment", "v1"), old, context).length, 1);
});

test("field errors of quotas, slices and classes have kube-apiserver's texts and order", (t) => {
  const found = (group: string, kind: string, given: object) => {
    const all = {
      metadata: { name: "a", namespace: group === "storage.k8s.io" ? "" : "ns" },
      kind,
      apiVersion: `${group}/v1`,
      ...given,
    };
    const errors = strategyOf(group, "v1", kind).validateCreate(all as KubernetesObject, context);
    return errors.map(({ field, detail }) => `${field}: ${detail}`);
  };
  t.deepEqual(found("", "ResourceQuota", { spec: { hard: { foo: "1" } } }), [
    "spec.hard[foo]: must be a standard resource type or fully qualified",
    "spec.hard[foo]: must be a standard resource for quota",
  ]);
  t.deepEqual(
    found("discovery.k8s.io", "EndpointSlice", { addressType: "IPv4", endpoints: [{ addresses: [] }] }),
    ["endpoints[0].addresses: must contain at least 1 address"],
  );
  t.deepEqual(found("rbac.authorization.k8s.io", "Role", { rules: [{ apiGroups: [""] }] }), [
    "rules[0].verbs: verbs must contain at least one value",
    "rules[0].resources: resource rules must supply at least one resource",
  ]);
  const fields = found("storage.k8s.io", "StorageClass", {
    reclaimPolicy: "X",
    volumeBindingMode: "Immediate",
  });
  t.deepEqual(
    fields.map((text) => text.split(":")[0]),
    ["provisioner", "reclaimPolicy"],
  );
});

test("what a storage class is made for can't be changed", (t) => {
  const given = (provisioner: string) =>
    ({
      ...object("StorageClass", "storage.k8s.io/v1", {}, { namespace: "", resourceVersion: "1", uid: "u" }),
      provisioner,
      reclaimPolicy: "Delete",
      volumeBindingMode: "Immediate",
    }) as KubernetesObject;
  const strategy = strategyOf("storage.k8s.io", "v1", "StorageClass");
  t.deepEqual(strategy.validateUpdate(given("x.io/a"), given("x.io/a"), context), []);
  const [error] = strategy.validateUpdate(given("x.io/b"), given("x.io/a"), context);
  t.like(error, { field: "provisioner", detail: "field is immutable" });
});

test("mount options in the annotation are for the volumes that are mounted with some", (t) => {
  const volume = (source: object) => {
    const metadata = {
      namespace: "",
      annotations: { "volume.beta.kubernetes.io/mount-options": "ro" },
      resourceVersion: "1",
      uid: "u",
    };
    const spec = { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...source };
    return object("PersistentVolume", "v1", spec, metadata);
  };
  const strategy = strategyOf("", "v1", "PersistentVolume");
  const onHost = volume({ hostPath: { path: "/x", type: "" } });
  const expected =
    "metadata.annotations.volume.beta.kubernetes.io/mount-options: Forbidden: " +
    "may not specify mount options for this volume type";
  t.deepEqual(strategy.validateCreate(onHost, context).map(textOf), [expected]);
  t.deepEqual(strategy.validateUpdate(onHost, onHost, context).map(textOf), [expected]);
  t.deepEqual(strategy.validateCreate(volume({ nfs: { server: "a", path: "/x" } }), context), []);
});

test("a service that changes its type keeps what the new one can have, and nothing else", (t) => {
  const strategy = strategyOf("", "v1", "Service");
  const ports = [{ port: 80, protocol: "TCP", targetPort: 80 }];
  const common = { ports, sessionAffinity: "None", internalTrafficPolicy: "Cluster" };
  const change = (before: object, after: object) => {
    const current = object("Service", "v1", { ...common, ...before }, { resourceVersion: "1" });
    const next = object("Service", "v1", { ...common, ...before, ...after }, { resourceVersion: "1" });
    strategy.prepareForUpdate(next, current, context);
    return { spec: next.spec!, errors: strategy.validateUpdate(next, current, context).map(textOf) };
  };
  const headless = { type: "ClusterIP", clusterIP: "None", clusterIPs: ["None"] };
  for (const type of ["NodePort", "LoadBalancer"]) {
    const { errors } = change(headless, { type, externalTrafficPolicy: "Cluster" });
    const why = `may not be set to 'None' for ${type} services`;
    t.deepEqual(errors, [`spec.clusterIPs[0]: Invalid value: "None": ${why}`]);
  }
  const plain = { type: "ClusterIP", clusterIP: "10.0.0.1", clusterIPs: ["10.0.0.1"] };
  const named = change(plain, { type: "ExternalName", externalName: "a.example" });
  t.deepEqual(named.errors, []);
  t.deepEqual(Object.keys(named.spec).sort(), ["externalName", "ports", "sessionAffinity", "type"]);
});

test("time zones have the names of their database", (t) => {
  const strategy = strategyOf("batch", "v1", "CronJob");
  const errorsOf = (timeZone: string) =>
    strategy
      .validateCreate(object("CronJob", "batch/v1", { schedule: "@daily", timeZone }), context)
      .filter(({ field }) => field === "spec.timeZone")
      .map(({ detail }) => detail);
  for (const known of ["Europe/Berlin", "US/Pacific", "Asia/Calcutta", "GB", "Etc/GMT+5", "UTC"]) {
    t.deepEqual(errorsOf(known), [], known);
  }
  for (const unknown of ["europe/berlin", "US/Pacific-New", "+02:00", "../UTC"]) {
    t.deepEqual(errorsOf(unknown), [`unknown time zone ${unknown}`]);
  }
});

test("node ports stay with the name of their port, as long as the service wants any", (t) => {
  const strategy = strategyOf("", "v1", "Service");
  const port = (name: string, more: object) => ({ name, protocol: "TCP", ...more });
  const ports = [port("a", { port: 1, nodePort: 30001 }), port("b", { port: 2, nodePort: 30002 })];
  const current = object("Service", "v1", { type: "NodePort", ports });
  const change = (spec: object) => {
    const next = object("Service", "v1", structuredClone(spec));
    strategy.prepareForUpdate(next, current, context);
    return (next.spec!.ports as { nodePort?: number }[]).map(({ nodePort }) => nodePort);
  };
  const moved = [port("a", { port: 5 }), port("c", { port: 2 })];
  t.deepEqual(change({ type: "NodePort", ports: moved }), [30001, undefined]);
  const taken = [port("a", { port: 1 }), port("b", { port: 2, nodePort: 30001 })];
  t.deepEqual(change({ type: "LoadBalancer", ports: taken }), [undefined, 30001]);
  const without = { type: "LoadBalancer", allocateLoadBalancerNodePorts: false, ports: moved };
  t.deepEqual(change(without), [undefined, undefined]);
});

test("a pod's containers get more or less CPU and memory, and nothing else of them changes", (t) => {
  const strategy = strategyOf("", "v1", "Pod");
  const pod = (resources: object, more: object = {}) => {
    const container = { name: "c", image: "i", resources, terminationMessagePolicy: "File", ...more };
    const common = { dnsPolicy: "ClusterFirst", restartPolicy: "Always", terminationGracePeriodSeconds: 30 };
    const spec = { ...common, containers: [{ ...container, imagePullPolicy: "Always" }] };
    return { ...object("Pod", "v1", spec, { resourceVersion: "1" }), status: { qosClass: "Burstable" } };
  };
  const resize = (before: object, after: object, more: object = {}) => {
    const current = { ...pod(before), ...more } as KubernetesObject;
    const next = pod(after) as KubernetesObject;
    const writing = { ...context, subresource: "resize" } as const;
    strategy.prepareForUpdate(next, current, writing);
    return strategy.validateUpdate(next, current, writing).map(textOf);
  };
  const small = { requests: { cpu: "1", memory: "1Gi" } };
  t.deepEqual(resize(small, { requests: { cpu: "2", memory: "500Mi" } }), []);
  t.deepEqual(resize(small, { requests: { cpu: "2" } }), [
    "spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed",
  ]);
  const class_ = 'spec: Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing';
  t.deepEqual(resize(small, { ...small, limits: small.requests }), [class_]);
  t.deepEqual(resize(small, { requests: { ...small.requests, "ephemeral-storage": "1Gi" } }), [
    "spec: Forbidden: only cpu and memory resources are mutable",
  ]);
  const running = { qosClass: "Burstable", containerStatuses: [{ name: "c", state: { running: {} } }] };
  t.deepEqual(resize(small, small, { status: running }), [
    "spec: Forbidden: Pod running on node without support for resize",
  ]);
});

test("warnings are about what is written", (t) => {
  const strategy = strategyOf("", "v1", "Service");
  const service = object("Service", "v1", { type: "LoadBalancer", loadBalancerIP: "2001:DB8::1" });
  service.status = { loadBalancer: { ingress: [{ ip: "2001:DB8::2" }] } };
  const about = (subresource: "status" | "" = "") =>
    strategy.warnings!(service, service, { ...context, subresource }).filter((text) =>
      text.includes("RFC 5952"),
    );
  t.regex(about().join(), /^spec\.loadBalancerIP: [^,]*$/);
  t.regex(about("status").join(), /^status\.loadBalancer\.ingress\[0\]: [^,]*$/);
});

test("deleting a DeviceTaintRule returns the object in the versions before v1", (t) => {
  const all = builtinSchema({ isEnabled: () => true });
  const returnsObject = (version: string) =>
    all.findKnownResource("resource.k8s.io", version, "devicetaintrules")?.flags.deleteReturnsObject;
  t.deepEqual(["v1alpha3", "v1beta2", "v1"].map(returnsObject), [true, true, false]);
});

test("a note that was cut at the limit inside a character is not too long", (t) => {
  const errorsOf = (bytes: number) => {
    const event = {
      ...object("Event", "events.k8s.io/v1", {}),
      ...{ reportingController: "c", reportingInstance: "i", action: "A", reason: "R", type: "Normal" },
      eventTime: "2026-01-01T00:00:00.000000Z",
      regarding: { namespace: "ns" },
      note: Buffer.from(`${"x".repeat(1023)}€`).toString("utf8", 0, bytes),
    };
    return strategyOf("events.k8s.io", "v1", "Event").validateCreate(event, context).length;
  };
  t.deepEqual([1024, 1026].map(errorsOf), [0, 1]);
});
