import { testWithServer } from "./support/with-server.ts";

const test = testWithServer({ limits: { listedObjectsMax: 10 } });
const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";

const references = (count: number) => Array.from({ length: count }, (_, index) => ({ name: `s${index}` }));
const account = (name: string, count: number) => ({
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name },
  imagePullSecrets: references(count),
});

test("an object that is stored beyond the limit of listed objects can be updated and applied", async (t) => {
  const { admin } = t.context;
  const patch = (path: string, body: object, type: string) =>
    admin.request("PATCH", `${ACCOUNTS}/${path}`, JSON.stringify(body), {
      "content-type": `application/${type}`,
    });
  const put = async (count: number) =>
    (await admin.request("PUT", `${ACCOUNTS}/a`, account("a", count))).status;
  const apply = async (name: string) =>
    (await patch(`${name}?fieldManager=m&force=true`, account(name, 14), "apply-patch+yaml")).status;
  t.is((await admin.post(ACCOUNTS, account("a", 6))).status, 201);
  t.deepEqual([await put(12), await apply("a"), await apply("absent")], [413, 413, 413]);
  t.is((await patch("a", { secrets: references(6) }, "merge-patch+json")).status, 200);
  t.deepEqual([await put(12), await apply("a"), await put(1100)], [200, 200, 413]);
});

test("a custom resource may have twice as many listed objects, by every verb", async (t) => {
  const { admin } = t.context;
  const names = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  await admin.post(CRDS, {
    metadata: { name: "dials.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names,
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  });
  const status = { acceptedNames: names, conditions: [{ type: "Established", status: "True" }] };
  await admin.patch(`${CRDS}/dials.example.com/status`, "merge", { status });
  const dials = "/apis/example.com/v1/dials";
  const dial = (count: number) => ({
    apiVersion: "example.com/v1",
    kind: "Dial",
    metadata: { name: "a" },
    spec: references(count),
  });
  const patch = (count: number, type: string) =>
    admin.request("PATCH", `${dials}/a?fieldManager=m`, JSON.stringify(dial(count)), {
      "content-type": `application/${type}`,
    });
  for (const [count, statuses] of [
    [21, [413, 413, 413]],
    [20, [201, 200, 200]],
  ] as const) {
    const responses = [
      await admin.post(dials, dial(count)),
      await patch(count, "merge-patch+json"),
      await patch(count, "apply-patch+yaml"),
    ];
    t.deepEqual(
      responses.map(({ status }) => status),
      [...statuses],
    );
  }
});
