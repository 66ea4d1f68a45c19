import { SystemClock } from "@quorate/base";
import { AdmissionChain } from "../src/admission-chain.ts";
import { NamespaceLifecycle } from "../src/plugins/namespaces/namespace-lifecycle.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const configMap = { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "c" } };

test(
  "nothing is created in a namespace that does not exist",
  withFixture(async (t, fixture) => {
    const refusal = await rejectionOf(t, () => fixture.admit(configMap, { namespace: "none" }));
    t.is(refusal.code, 404);
    t.is(refusal.message, 'namespaces "none" not found');
  }),
);

test(
  "nothing is created in a namespace on its way out, while deletes go on",
  withFixture(async (t, fixture) => {
    await fixture.add({ kind: "Namespace", apiVersion: "v1", metadata: { name: "going" } });
    const context = { namespace: "", subresource: "", now: "2026-01-01T00:00:00Z" } as const;
    await fixture.stores
      .store("", "namespaces")
      .delete("", "going", {}, { ...context, userName: "", userGroups: [], dryRun: false });
    const refusal = await rejectionOf(t, () => fixture.admit(configMap, { namespace: "going" }));
    t.is(refusal.code, 403);
    t.true(refusal.message.includes("because it is being terminated"));
    t.deepEqual(refusal.causes, [
      {
        reason: "NamespaceTerminating",
        message: "namespace going is being terminated",
        field: "metadata.namespace",
      },
    ]);
    await t.notThrowsAsync(() => fixture.admit(configMap, { namespace: "going", operation: "DELETE" }));
  }),
);

test(
  "the namespaces of the system stay",
  withFixture(async (t, fixture) => {
    const system = { kind: "Namespace", apiVersion: "v1", metadata: { name: "kube-system" } };
    const refusal = await rejectionOf(t, () => fixture.admit(system, { operation: "DELETE" }));
    t.is(refusal.message, 'namespaces "kube-system" is forbidden: this namespace may not be deleted');
  }),
);

for (const phase of ["mutate", "validate"] as const) {
  test(
    `a create is rejected if its namespace went while a webhook was called to ${phase}`,
    withFixture(async (t, { kv, stores, request }) => {
      const call = async () => {
        await kv.deleteRange({ key: Buffer.from("/registry/namespaces/default") });
        await stores.latest();
      };
      const webhook = { name: "webhook", concerns: () => true, [phase]: call };
      const chain = new AdmissionChain([new NamespaceLifecycle(stores, new SystemClock()), webhook]);
      t.is((await rejectionOf(t, async () => chain[phase](request(configMap)))).code, 404);
    }),
  );
}
