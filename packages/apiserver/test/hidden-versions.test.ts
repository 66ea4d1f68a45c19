import { builtinSchema } from "@quorate/kinds";
import { testWithServer } from "./support/with-server.ts";

const OFF = /^(batch\/v1|apps\/v1\/deployments|resource\.k8s\.io\/v1beta1)/;
const schema = builtinSchema({
  isEnabled: () => true,
  isHidden: ({ group, version, resource }) => OFF.test(`${group}/${version}/${resource}`),
});
const test = testWithServer({ schema });

test("what is turned off is not served, and stays known to the server itself", async (t) => {
  const { admin, started } = t.context;
  t.is((await admin.get("/apis/batch/v1/namespaces/default/jobs")).status, 404);
  t.is((await admin.get("/apis/batch")).status, 404);
  t.is((await admin.get("/apis/apps/v1/namespaces/default/deployments")).status, 404);
  t.is((await admin.get("/apis/apps/v1/namespaces/default/daemonsets")).status, 200);
  const { groups } = (await admin.get("/apis")).json as { groups: { name: string }[] };
  t.false(groups.some(({ name }) => name === "batch"));
  const { resources } = (await admin.get("/apis/apps/v1")).json as { resources: { name: string }[] };
  t.false(resources.some(({ name }) => name.startsWith("deployments")));
  t.deepEqual((await started.stores.store("batch", "jobs").list({ namespace: "" })).items, []);
});

test("versions that are off by default are served where they are turned on", async (t) => {
  const { admin } = t.context;
  const classes = (version: string) => `/apis/resource.k8s.io/${version}/deviceclasses`;
  const apiVersion = "resource.k8s.io/v1beta2";
  const made = await admin.post(classes("v1beta2"), {
    ...{ apiVersion, kind: "DeviceClass", metadata: { name: "gpu" } },
    spec: { selectors: [{ cel: { expression: 'device.driver == "gpu.example.com"' } }] },
  });
  t.is(made.status, 201, made.text);
  t.is(made.json.apiVersion, apiVersion);
  t.is((await admin.get(`${classes("v1")}/gpu`)).json.apiVersion, "resource.k8s.io/v1");
  const candidate = await admin.post("/apis/coordination.k8s.io/v1beta1/namespaces/default/leasecandidates", {
    ...{ apiVersion: "coordination.k8s.io/v1beta1", kind: "LeaseCandidate", metadata: { name: "one" } },
    spec: {
      leaseName: "x",
      binaryVersion: "1.37.0",
      emulationVersion: "1.37.0",
      strategy: "OldestEmulationVersion",
    },
  });
  t.is(candidate.status, 201, candidate.text);
  const v3 = await admin.get("/openapi/v3/apis/resource.k8s.io/v1beta2");
  t.is(v3.status, 200);
  t.is((await admin.get("/openapi/v2")).status, 200);
});
