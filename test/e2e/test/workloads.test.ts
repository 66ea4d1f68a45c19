import { request } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import test, { type ExecutionContext } from "ava";
import { type ControlPlane, startControlPlane } from "quorate";
import { findProgram } from "./support/find-program.ts";
import { SCENARIOS, type Stage } from "./support/workload-scenarios.ts";

const WAIT_MS = 60_000;
const GROUPS = {
  "apps/v1": ["deployments", "replicasets", "statefulsets", "daemonsets", "controllerrevisions"],
  "batch/v1": ["jobs"],
  "policy/v1": ["poddisruptionbudgets"],
  "autoscaling/v2": ["horizontalpodautoscalers"],
};
const hasReal =
  process.env["TEST_ALL"] && findProgram("kube-controller-manager") && findProgram("kube-scheduler");
const planes = new Map<string, ControlPlane>();
const kinds = ["built-in", ...(hasReal ? ["real"] : [])];

test.before(async () => {
  for (const kind of kinds)
    planes.set(kind, await startControlPlane({ nodes: 2, realControllers: kind === "real" }));
});

test.after.always(() => Promise.all([...planes.values()].map((plane) => plane.stop())).then(() => {}));

async function stageOf(t: ExecutionContext, plane: ControlPlane, namespace: string): Promise<Stage> {
  const call = (method: string, path: string, body?: object, type?: string) => {
    const group = Object.entries(GROUPS).find(([, resources]) =>
      resources.includes(path.split("/")[0]!),
    )?.[0];
    return plane.client.request(
      method,
      `${group ? `/apis/${group}` : "/api/v1"}/namespaces/${namespace}/${path}`,
      body,
      type,
    );
  };
  const stage: Stage = {
    create: (resource, name, fields, metadata) =>
      call("POST", resource, { metadata: { name, ...metadata }, ...fields }),
    get: (path) => call("GET", path),
    list: async (resource) => ((await call("GET", resource)) as { items: object[] }).items,
    patch: async (path, change) =>
      void (await call("PATCH", path, change, "application/strategic-merge-patch+json")),
    delete: async (path, options) => void (await call("DELETE", path, options)),
    expect: async (read, outcome) => {
      for (const endMs = Date.now() + WAIT_MS; ; await delay(150)) {
        const found = await read().catch(String);
        if (isDeepStrictEqual(found, outcome) || Date.now() > endMs) return void t.deepEqual(found, outcome);
      }
    },
  };
  await plane.client.request("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
  await stage.expect(async () => (await stage.list("serviceaccounts")).length, 1);
  return stage;
}

for (const kind of kinds) {
  for (const [at, [title, scenario]] of Object.entries(SCENARIOS).entries()) {
    test(`${kind} controllers: ${title}`, async (t) =>
      scenario(await stageOf(t, planes.get(kind)!, `s${at}`)));
  }
}

test("each built-in controller writes under its own name", async (t) => {
  const s = await stageOf(t, planes.get("built-in")!, "names");
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "c" }] } };
  await s.create("deployments", "a", { spec: { selector: { matchLabels: { a: "b" } }, template } });
  const managers = (resource: string) => async () =>
    (await s.list(resource))[0].metadata.managedFields.map((one: { manager: string }) => one.manager).sort();
  await s.expect(managers("pods"), ["kubelet", "replicaset-controller"]);
  await s.expect(managers("replicasets"), ["deployment-controller", "replicaset-controller"]);
});

test("a pending claim is bound once a free volume, a reserved one or its first pod appears", async (t) => {
  const plane = planes.get("built-in")!;
  const s = await stageOf(t, plane, "pending");
  await plane.client.request("POST", "/apis/storage.k8s.io/v1/storageclasses", {
    metadata: { name: "late" },
    provisioner: "node.quorate/simulated",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const [accessModes, size] = [["ReadWriteOnce"], { storage: "1Gi" }];
  for (const name of ["free", "late", "reserved"]) {
    const spec = { accessModes, storageClassName: name, resources: { requests: size } };
    await s.create("persistentvolumeclaims", name, { spec });
  }
  await s.expect(async () => (await s.list("events")).length, 2);
  const bound = async () =>
    (await s.list("persistentvolumeclaims")).flatMap((one) => (one.spec.volumeName ? one.metadata.name : []));
  const createVolume = (name: string, claimRef?: object) =>
    plane.client.request("POST", "/api/v1/persistentvolumes", {
      metadata: { name },
      spec: { accessModes, storageClassName: name, capacity: size, hostPath: { path: "/v" }, claimRef },
    });
  await createVolume("reserved", { namespace: "pending", name: "reserved" });
  await s.expect(bound, ["reserved"]);
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "late" } }];
  await s.create("pods", "a", { spec: { containers: [{ name: "c", image: "c" }], volumes } });
  await s.expect(bound, ["late", "reserved"]);
  await createVolume("free");
  await s.expect(bound, ["free", "late", "reserved"]);
  await s.delete("persistentvolumeclaims/free");
  const volume = () => plane.client.request("GET", "/api/v1/persistentvolumes/free");
  await s.expect(async () => ((await volume()) as { status: { phase: string } }).status.phase, "Released");
});

test("what is not simulated gets a Warning, but not beside real controllers or without nodes", async (t) => {
  const warningOf = ({ url, authority, admin }: ControlPlane) =>
    new Promise((resolve, reject) => {
      const options = {
        method: "POST",
        ca: authority,
        cert: admin.certificate,
        key: admin.key,
        agent: false,
      };
      request(`${url}/apis/networking.k8s.io/v1/namespaces/default/networkpolicies`, options, (response) =>
        resolve([response.resume().statusCode, response.headers.warning]),
      )
        .setHeader("content-type", "application/json")
        .on("error", reject)
        .end(JSON.stringify({ metadata: { name: "a" }, spec: { podSelector: {} } }));
    });
  planes.set("plain", await startControlPlane());
  for (const [kind, plane] of planes) {
    const warning =
      kind === "built-in" ? '299 - "not simulated: NetworkPolicy: it is not enforced"' : undefined;
    t.deepEqual(await warningOf(plane), [201, warning]);
  }
});

test("a chart's missing Secret gets a Warning with the command to create it", async (t) => {
  const lines: string[] = [];
  const objects = { apiVersion: "v1", kind: "Secret", metadata: { name: "present" } };
  const plane = await startControlPlane({ nodes: 1, objects, log: (_level, line) => void lines.push(line) });
  t.teardown(() => plane.stop());
  const from = (name: string, optional = false) => ({
    name,
    valueFrom: { secretKeyRef: { name, key: "auth", optional } },
  });
  await plane.client.create({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web", annotations: { "meta.helm.sh/release-name": "web" } },
    spec: {
      containers: [{ name: "c", image: "c", env: [from("present"), from("redis"), from("extra", true)] }],
    },
  });
  t.deepEqual(lines.join("\n").match(/kubectl [\w =-]*/g), [
    "kubectl -n default create secret generic redis --from-literal=auth=x",
  ]);
});

test("the workload controllers pause while kube-controller-manager holds its Lease", async (t) => {
  const plane = await startControlPlane({ nodes: 1 });
  t.teardown(() => plane.stop());
  const s = await stageOf(t, plane, "paused");
  const leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  const renewTime = new Date().toISOString().replace("Z", "000Z");
  await plane.client.request("POST", leases, {
    metadata: { name: "kube-controller-manager" },
    spec: { holderIdentity: "a", leaseDurationSeconds: 600, renewTime },
  });
  // Only the provisioner that runs beside kube-controller-manager serves a claim of another class.
  await plane.client.request("POST", "/apis/storage.k8s.io/v1/storageclasses", {
    metadata: { name: "other" },
    provisioner: "example.com/other",
  });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const annotations = { "volume.kubernetes.io/storage-provisioner": "node.quorate/simulated" };
  await s.create(
    "persistentvolumeclaims",
    "a",
    { spec: { ...claim, storageClassName: "other" } },
    { annotations },
  );
  const volumes = async () =>
    ((await plane.client.request("GET", "/api/v1/persistentvolumes")) as { items: object[] }).items.length;
  await s.expect(volumes, 1);

  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "c" }] } };
  await s.create("deployments", "a", { spec: { selector: { matchLabels: { a: "b" } }, template } });
  await s.create("pods", "bare", { spec: template.spec });
  await s.expect(async () => (await s.get("pods/bare")).status.phase, "Running");
  t.deepEqual(await s.list("replicasets"), []);
  await plane.client.request("DELETE", `${leases}/kube-controller-manager`);
  await s.expect(async () => (await s.get("deployments/a")).status.readyReplicas, 1);
});
