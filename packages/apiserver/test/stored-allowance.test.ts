import { testWithServer } from "./support/with-server.ts";

const test = testWithServer({ limits: { listedObjectsMax: 10 } });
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
