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
