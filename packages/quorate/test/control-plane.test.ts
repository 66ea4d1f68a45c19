import { request } from "node:https";
import test from "ava";
import { parse } from "yaml";
import { type CertificateFiles, type ControlPlane, startControlPlane } from "../src/index.ts";

interface Answer {
  readonly status: number;
  readonly text: string;
  readonly body: { readonly kind?: string; readonly reason?: string; readonly items?: readonly unknown[] };
}

function call(
  plane: ControlPlane,
  method: string,
  path: string,
  options: { readonly body?: unknown; readonly client?: CertificateFiles | undefined } = {},
): Promise<Answer> {
  const client = "client" in options ? options.client : plane.admin;
  const body = options.body === undefined ? undefined : JSON.stringify(options.body);
  return new Promise((resolve, reject) => {
    const sent = request(new URL(path, plane.url), {
      method,
      agent: false,
      ca: plane.authority,
      ...(client && { cert: client.certificate, key: client.key }),
      headers: body === undefined ? {} : { "content-type": "application/json" },
    });
    sent.on("error", reject);
    sent.on("response", (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => {
        const text = Buffer.concat(chunks).toString();
        const body = (text.startsWith("{") ? JSON.parse(text) : {}) as Answer["body"];
        resolve({ status: response.statusCode ?? 0, text, body });
      });
    });
    sent.end(body);
  });
}

test("a control plane in the test's own process serves, and two of them know nothing of each other", async (t) => {
  const [one, two] = await Promise.all([startControlPlane(), startControlPlane()]);
  t.teardown(() => Promise.all([one.stop(), two.stop()]));
  const config = parse(one.kubeconfig) as { clusters: { cluster: { server: string } }[] };
  t.is(config.clusters[0]!.cluster.server, one.url);
  const path = "/api/v1/namespaces/default/configmaps";
  t.is((await call(one, "POST", path, { body: { metadata: { name: "here" } } })).status, 201);
  t.is((await call(one, "GET", `${path}/here`)).status, 200);
  t.is((await call(two, "GET", `${path}/here`)).status, 404);
});

test("its users are whom their certificates name: others may not, and neither may anonymous users", async (t) => {
  const plane = await startControlPlane();
  t.teardown(() => plane.stop());
  const path = "/api/v1/namespaces/default/configmaps";
  const client = await plane.issueClient({ user: "jane, the first", groups: ["team a", "team b"] });
  const refused = await call(plane, "GET", path, { client });
  t.is(refused.status, 403);
  t.is(refused.body.reason, "Forbidden");
  const stranger = await call(plane, "GET", path, { client: undefined });
  t.is(stranger.status, 403);
  t.regex(stranger.text, /User \\"system:anonymous\\" cannot list/);
  const other = await plane.issueClient({ user: "root", groups: ["system:masters"] });
  t.is((await call(plane, "GET", path, { client: other })).status, 200);
});

test("what has been made is told by kube-apiserver's names, and liveness asks none of it", async (t) => {
  const plane = await startControlPlane();
  t.teardown(() => plane.stop());
  const checks = async (path: string) => (await call(plane, "GET", path)).text.trimEnd().split("\n");
  const ready = await checks("/readyz?verbose");
  t.is(ready.at(-1), "readyz check passed");
  for (const name of [
    "etcd",
    "etcd-readiness",
    "informer-sync",
    "poststarthook/storage-readiness",
    "poststarthook/rbac/bootstrap-roles",
    "poststarthook/bootstrap-controller",
    "autoregister-completion",
    "shutdown",
  ]) {
    t.true(ready.includes(`[+]${name} ok`), name);
  }
  t.is((await call(plane, "GET", "/healthz/poststarthook/rbac/bootstrap-roles")).text, "ok");
  t.deepEqual(await checks("/livez?verbose"), ["[+]ping ok", "livez check passed"]);
});

test("an update without a change writes what lies in a former storage version, once", async (t) => {
  const plane = await startControlPlane();
  t.teardown(() => plane.stop());
  const schema = { openAPIV3Schema: { type: "object" } };
  const version = (name: string, storage: boolean) => ({ name, served: true, storage, schema });
  const names = { plural: "gears", singular: "gear", kind: "Gear", listKind: "GearList" };
  const definition = {
    metadata: { name: "gears.x.io" },
    spec: {
      group: "x.io",
      scope: "Namespaced",
      names,
      versions: [version("v1", true), version("v2", false)],
    },
  };
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const made = await call(plane, "POST", definitions, { body: definition });
  t.is(made.status, 201, made.text);
  const gears = "/apis/x.io/v1/namespaces/default/gears";
  let gear = await call(plane, "GET", gears);
  for (let tries = 0; tries < 1_000 && gear.status !== 201; tries++) {
    gear = await call(plane, "POST", gears, { body: { metadata: { name: "a" } } });
  }
  t.is(gear.status, 201, gear.text);
  const { text } = await call(plane, "GET", `${definitions}/gears.x.io`);
  const latest = JSON.parse(text) as typeof definition;
  latest.spec.versions = [version("v1", false), version("v2", true)];
  const changed = await call(plane, "PUT", `${definitions}/gears.x.io`, { body: latest });
  t.is(changed.status, 200, changed.text);
  const put = async () => (await call(plane, "PUT", `${gears}/a`, { body: JSON.parse(gear.text) })).text;
  let written = await put();
  for (let tries = 0; tries < 1_000 && written === gear.text; tries++) written = await put();
  t.not(written, gear.text);
  gear = { ...gear, text: written };
  t.is(await put(), written);
});

test("programs of the checkout get all that the package exports", async (t) => {
  const ofPackage = await import("../src/index.ts");
  const ofCheckout = await import("../src/checkout.mjs");
  t.deepEqual({ ...ofCheckout }, { ...ofPackage });
});

test("control planes with different feature gates run side by side, and forks keep them", async (t) => {
  const warnings: string[] = [];
  await using plain = await startControlPlane();
  await using origin = await startControlPlane({
    featureGates: { EmptyDirVolumeMode: true, OpenAPIEnums: false, GenericWorkload: true, EnvFile: false },
    runtimeConfig: "scheduling.k8s.io/v1beta1=true",
    log: (level, text) => level === "warn" && warnings.push(text),
  });
  await using gated = await origin.fork();
  t.regex(warnings.join(), /EnvFile=false has no effect.*did you mean EnvFiles/);
  const spec = { containers: [{ name: "c", image: "i" }], volumes: [{ name: "v", emptyDir: { mode: 448 } }] };
  const body = { metadata: { name: "a" }, template: { spec } };
  for (const plane of [plain, gated]) {
    const isOn = plane === gated;
    const created = await call(plane, "POST", "/api/v1/namespaces/default/podtemplates", { body });
    t.deepEqual([created.status, created.text.includes('"mode":448')], [201, isOn]);
    t.is((await call(plane, "GET", "/apis/scheduling.k8s.io/v1beta1/workloads")).status, isOn ? 200 : 404);
    t.is((await call(plane, "GET", "/openapi/v3/apis/policy/v1")).text.includes('"enum":'), !isOn);
    const series = `kubernetes_feature_enabled{name="EmptyDirVolumeMode",stage="ALPHA"} ${Number(isOn)}`;
    t.true((await call(plane, "GET", "/metrics")).text.includes(series));
  }
});
