import type { KubernetesObject } from "@quorate/object";
import { resourceStoreContract } from "@quorate/registry/contract";
import type { ExecutionContext } from "ava";
import type { AdmissionRequest } from "../src/admission.ts";
import { AdmissionChain } from "../src/admission-chain.ts";
import { admittedStores } from "../src/admitted-stores.ts";
import { admin, openFixture } from "./support/admission-fixture.ts";
import { test, withFixture } from "./support/with-fixture.ts";

test(
  "writes of loops go through admission, with what is there before",
  withFixture(async (t, { stores }) => {
    const seen: string[] = [];
    const note = (phase: string) => (request: AdmissionRequest) => {
      const { operation, name, user, object, oldObject, options } = request;
      const datum = (one?: KubernetesObject) => (one?.data as { a?: string } | undefined)?.a ?? "-";
      const policy = options?.propagationPolicy ?? "";
      seen.push(
        [phase, operation, name, datum(oldObject), datum(object), user.name, policy].join(" ").trim(),
      );
    };
    const plugin = { name: "x", concerns: () => true, mutate: note("mutate"), validate: note("validate") };
    const chain = new AdmissionChain([plugin]);
    const maps = admittedStores(stores, async () => chain, admin).store("", "configmaps");
    const context = {
      namespace: "default",
      subresource: "",
      now: "2026-01-01T00:00:00Z",
      dryRun: false,
    } as const;
    const by = { ...context, userName: "x", userGroups: [] };
    const map = (name: string): KubernetesObject => ({
      kind: "ConfigMap",
      apiVersion: "v1",
      metadata: { name },
      data: { a: "1" },
    });
    await maps.create(map("m"), by);
    await maps.update("default", "m", (current) => ({ ...current!, data: { a: "2" } }), by);
    await maps.delete("default", "m", { propagationPolicy: "Background" }, by);
    t.deepEqual(seen.splice(0), [
      "mutate CREATE m - 1 admin",
      "validate CREATE m - 1 admin",
      "mutate UPDATE m 1 2 admin",
      "validate UPDATE m 1 2 admin",
      "mutate DELETE m 2 - admin Background",
      "validate DELETE m 2 - admin Background",
    ]);
    await maps.create(map("n"), by);
    await maps.deleteCollection({ namespace: "default" }, {}, by);
    t.is(seen.at(-1), "validate DELETE n 1 - admin");
  }),
);

resourceStoreContract<ExecutionContext>({
  name: "behind admission",
  test,
  open: async (t) => {
    const { stores, close } = await openFixture();
    t.teardown(close);
    const chain = new AdmissionChain([{ name: "x", concerns: () => true, mutate() {}, validate() {} }]);
    return admittedStores(stores, async () => chain, admin).store("", "configmaps");
  },
});
