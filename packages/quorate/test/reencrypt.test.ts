import { ApiClient } from "@quorate/client/api-client";
import test from "ava";
import { rewriteObjects } from "../src/commands/reencrypt/rewrite-objects.ts";
import { storedResources } from "../src/commands/reencrypt/stored-resources.ts";
import { type ControlPlane, startControlPlane } from "../src/index.ts";

let plane: ControlPlane;
let client: ApiClient;
const { signal } = new AbortController();

test.before(async () => {
  plane = await startControlPlane();
  const { url, authority: ca, admin } = plane;
  client = new ApiClient({ url, ca, cert: admin.certificate, key: admin.key }, { connections: 4 });
});

test.after.always(async () => {
  client?.close();
  await plane?.stop();
});

test("resources are named as in an encryption configuration", async (t) => {
  const names = async (...wanted: string[]) =>
    (await storedResources(client, wanted, signal)).map(({ name }) => name).sort();
  t.deepEqual(await names("secrets", "deployments.apps"), ["deployments.apps", "secrets"]);
  t.true((await names("*.")).includes("configmaps"));
  t.deepEqual((await names("*.apps")).length, 5);
  const all = await names();
  t.true(all.includes("clusterroles.rbac.authorization.k8s.io"));
  t.false(all.some((name) => name.startsWith("events") || name.includes("review")));
  await t.throwsAsync(names("secret"), { code: "BAD_FLAGS", message: /stores no resource "secret"/ });
});

test("every object is looked at, and written only where the store holds it in a former way", async (t) => {
  const [resource] = await storedResources(client, ["clusterroles.rbac.authorization.k8s.io"], signal);
  const seen: number[] = [];
  const progress = (now: { seen: number }) => seen.push(now.seen);
  const result = await rewriteObjects(resource!, { client, signal, atOnce: 4, progress });
  t.true(result.total > 60);
  t.deepEqual([result.seen, result.written, result.failed], [result.total, 0, []]);
  t.deepEqual(
    seen,
    [...seen].sort((a, b) => a - b),
  );
});

test("a resource is found in any version of its group, also while an APIService is down", async (t) => {
  const schema = { openAPIV3Schema: { type: "object" } };
  for (const [plural, name] of Object.entries({ gadgets: "v1", widgets: "v1alpha1" })) {
    const versions = [{ name, served: true, storage: true, schema }];
    await client.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
      metadata: { name: `${plural}.example.com` },
      spec: { group: "example.com", scope: "Cluster", names: { plural, kind: `A${plural}` }, versions },
    });
    await plane.until(
      async () => (await client.request({ path: `/apis/example.com/${name}` })).status === 200,
    );
  }
  const roots = async (...wanted: string[]) =>
    (await storedResources(client, wanted, signal)).map(({ root }) => root);
  t.deepEqual(await roots("*.example.com"), ["/apis/example.com/v1", "/apis/example.com/v1alpha1"]);

  const service = { namespace: "default", name: "absent" };
  await client.call("POST", "/apis/apiregistration.k8s.io/v1/apiservices", {
    metadata: { name: "v1.away.example.com" },
    spec: { group: "away.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1, service },
  });
  await plane.until(async () => (await client.request({ path: "/apis" })).text.includes("away.example.com"));
  t.deepEqual(await roots("secrets"), ["/api/v1"]);
  t.true((await roots()).includes("/apis/apps/v1"));
});
