import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { CrdRegistration } from "../src/api-services/crd-registration.ts";
import { CrdController } from "../src/crd/crd-controller.ts";
import { serverContext } from "../src/write-as-server.ts";
import { controlPlane } from "./support/control-plane.ts";

const GROUP = "apiregistration.k8s.io";

function definition(version: string): KubernetesObject {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "toys.example.com" },
    spec: {
      group: "example.com",
      names: { plural: "toys", kind: "Toy" },
      scope: "Namespaced",
      versions: [{ name: version, served: true, storage: true, schema }],
    },
  };
}

test("a version of custom resources has an APIService as long as it is served", async (t) => {
  const plane = await controlPlane(t);
  const loops = [new CrdController(plane), new CrdRegistration(plane)];
  for (const loop of loops) loop.start();
  t.teardown(() => Promise.all(loops.map((loop) => loop.stop())));
  // Somebody's own: it is left alone.
  const own = { group: "other.com", version: "v1", groupPriorityMinimum: 5, versionPriority: 5 };
  const metadata = { name: "v1.other.com" };
  await plane.create(GROUP, "apiservices", {
    kind: "APIService",
    apiVersion: `${GROUP}/v1`,
    metadata,
    spec: own,
  });
  const definitions = plane.store("apiextensions.k8s.io", "customresourcedefinitions");
  await plane.create("apiextensions.k8s.io", "customresourcedefinitions", definition("v1"));
  const at = [GROUP, "apiservices", "", "v1.example.com"] as const;
  const made = await plane.until(at, (object) => object !== undefined);
  t.deepEqual(made!.spec, {
    group: "example.com",
    version: "v1",
    groupPriorityMinimum: 1000,
    versionPriority: 100,
  });
  t.deepEqual(made!.metadata.labels, { "kube-aggregator.kubernetes.io/automanaged": "true" });
  t.like(made!.status, { conditions: [{ type: "Available", status: "True", reason: "Local" }] });
  await definitions.delete("", "toys.example.com", {}, serverContext(plane.clock, ""));
  await plane.until(at, (object) => object === undefined);
  t.truthy(await plane.find(GROUP, "apiservices", "", "v1.other.com"));
});
