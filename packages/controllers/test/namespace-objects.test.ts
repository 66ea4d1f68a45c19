import { forbiddenAccess, stringMapIn } from "@quorate/object";
import test from "ava";
import { defaultServiceAccount } from "../src/namespace/default-service-account.ts";
import { rootCertificate } from "../src/namespace/root-ca-publisher.ts";
import { serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

const AUTHORITY = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

test("every namespace gets its service account and the root certificate, also after they were deleted or changed", async (t) => {
  const plane = await controlPlane(t);
  const loops = [defaultServiceAccount(plane), rootCertificate(plane, AUTHORITY)];
  for (const loop of loops) loop.start();
  t.teardown(() => Promise.all(loops.map((loop) => loop.stop())));
  await plane.create("", "namespaces", { kind: "Namespace", apiVersion: "v1", metadata: { name: "fresh" } });
  const account = ["", "serviceaccounts", "fresh", "default"] as const;
  const certificate = ["", "configmaps", "fresh", "kube-root-ca.crt"] as const;
  const first = await plane.until(account, (object) => object !== undefined);
  const published = await plane.until(certificate, (object) => object !== undefined);
  t.deepEqual(stringMapIn(published, "data"), { "ca.crt": AUTHORITY });

  await plane
    .store("", "serviceaccounts")
    .delete("fresh", "default", {}, serverContext(plane.clock, "fresh"));
  const second = await plane.until(
    account,
    (object) => object !== undefined && object.metadata.uid !== first!.metadata.uid,
  );
  t.truthy(second);

  await plane.store("", "configmaps").update(
    "fresh",
    "kube-root-ca.crt",
    (object) => {
      object!["data"] = { "ca.crt": "wrong", more: "wrong" };
      return object!;
    },
    serverContext(plane.clock, "fresh"),
  );
  const mended = await plane.until(
    certificate,
    (object) => stringMapIn(object, "data")["more"] === undefined,
  );
  t.deepEqual(stringMapIn(mended, "data"), { "ca.crt": AUTHORITY });
});

test("a creation that admission has denied is retried", async (t) => {
  const plane = await controlPlane(t);
  const store = plane.store("", "serviceaccounts");
  const { create } = store;
  store.create = async () => {
    store.create = create;
    throw forbiddenAccess(store.resource, "default", "status unknown for quota");
  };
  const loop = defaultServiceAccount({ ...plane, log() {} });
  loop.start();
  t.teardown(() => loop.stop());
  await plane.create("", "namespaces", { kind: "Namespace", apiVersion: "v1", metadata: { name: "a" } });
  t.truthy(await plane.until(["", "serviceaccounts", "a", "default"], (object) => object !== undefined));
});

const OTHER = AUTHORITY.replace("AAAA", "BBBB");

for (const [why, reverts] of [
  ["holds its Lease", 0],
  ["--root-ca-file is not set", 0],
  ["restored its bundle", 1],
  ["restored an empty bundle", 1],
] as const) {
  test(`another controller's CA bundle stays, and the log says: ${why}`, async (t) => {
    const plane = await controlPlane(t);
    const logged = Promise.withResolvers<unknown>();
    const log: typeof plane.log = (_level, _message, fields) => logged.resolve(fields?.["why"]);
    const loop = rootCertificate({ ...plane, log }, AUTHORITY, why.startsWith("--"));
    t.teardown(() => loop.stop());
    await plane.create("", "namespaces", { kind: "Namespace", apiVersion: "v1", metadata: { name: "a" } });
    const at = ["", "configmaps", "a", "kube-root-ca.crt"] as const;
    const holds = (bundle: string) =>
      plane.until(at, (object) => stringMapIn(object, "data")["ca.crt"] === bundle);
    const publish = (bundle: string) =>
      plane
        .store("", "configmaps")
        .update(
          "a",
          at[3],
          (object) => ({ ...object!, data: { "ca.crt": bundle } }),
          serverContext(plane.clock, "a"),
        );
    loop.start();
    await holds(AUTHORITY);
    if (why === "holds its Lease") {
      await plane.create("coordination.k8s.io", "leases", {
        kind: "Lease",
        apiVersion: "coordination.k8s.io/v1",
        metadata: { name: "kube-controller-manager", namespace: "kube-system" },
        spec: {
          holderIdentity: "one",
          leaseDurationSeconds: 60,
          // Expired a moment ago, as while another replica takes over.
          renewTime: new Date(Date.now() - 61_000).toISOString().replace("Z", "000Z"),
        },
      });
    }
    const [other, damaged] = why.includes("empty") ? ["", "wrong"] : [OTHER, ""];
    for (let i = 0; i < reverts; i++) {
      await publish(other);
      await holds(AUTHORITY);
    }
    await publish(other);
    t.regex(String(await logged.promise), new RegExp(why));
    await holds(other);
    await publish(damaged);
    await holds(AUTHORITY);
  });
}
