import { FeatureGates } from "@quorate/base/feature-gates";
import type { JsonObject } from "@quorate/object";
import { parseApiVersion } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { convert } from "../src/convert.ts";
import { loadReleaseDifferences } from "../src/index.ts";
import { type DecodeRow, readFixture } from "./support/fixture.ts";

const schema = builtinSchema();

const STORED: Readonly<Record<string, string>> = { Event: "v1", HorizontalPodAutoscaler: "autoscaling/v2" };

/** To the version that is stored and from there to the wanted one: the way of every object. */
function viaStorage(object: JsonObject, apiVersion: string): JsonObject {
  const stored = convert(schema, object, parseApiVersion(STORED[object.kind as string]!)!);
  return convert(schema, stored, parseApiVersion(apiVersion)!);
}

for (const row of readFixture<DecodeRow>("decode")) {
  for (const [apiVersion, expected] of Object.entries(row.converted ?? {})) {
    test(`is ${apiVersion} as the reference converts it: ${row.input.slice(0, 300)}`, (t) => {
      const object = JSON.parse(row.defaulted!) as JsonObject;
      t.deepEqual(viaStorage(object, apiVersion), JSON.parse(expected));
    });
  }
}

test("a kind without conversion between two versions says so", (t) => {
  const eviction: JsonObject = { apiVersion: "policy/v1", kind: "Eviction", metadata: {} };
  const error = t.throws(() => convert(schema, eviction, { group: "lifecycle.k8s.io", version: "v1alpha1" }));
  t.like(error, { code: "NoConversion" });
});

test("versions of one shape differ in nothing but apiVersion", (t) => {
  const bundle: JsonObject = {
    apiVersion: "certificates.k8s.io/v1",
    kind: "ClusterTrustBundle",
    metadata: {},
  };
  const converted = convert(schema, bundle, { group: "certificates.k8s.io", version: "v1beta1" });
  t.deepEqual(converted, { ...bundle, apiVersion: "certificates.k8s.io/v1beta1" });
});

test("the fields of 1.34's alpha versions that v1 lacks survive storage", async (t) => {
  const gates = new FeatureGates({ version: { release: 34, emulated: 34, minCompatibility: 33 } });
  const earlier = builtinSchema({
    gates,
    differences: await loadReleaseDifferences(34),
    isEnabled: () => true,
  });
  const metadata = { name: "a", annotations: { own: "kept" } };
  const objects = [
    {
      kind: "DeviceTaintRule",
      apiVersion: "resource.k8s.io/v1alpha3",
      metadata,
      spec: {
        deviceSelector: { deviceClassName: "gpu", pool: "p", selectors: [{ cel: { expression: "true" } }] },
        taint: { key: "k", effect: "NoSchedule" },
      },
    },
    {
      kind: "StorageVersionMigration",
      apiVersion: "storagemigration.k8s.io/v1alpha1",
      metadata,
      spec: { resource: { group: "apps", version: "v1", resource: "deployments" }, continueToken: "t" },
      status: {
        conditions: [
          { type: "Running", status: "True", lastUpdateTime: "2020-01-01T00:00:00Z", reason: "R" },
        ],
      },
    },
  ];
  for (const object of objects) {
    const own = parseApiVersion(object.apiVersion)!;
    const stored = convert(earlier, object, { group: own.group, version: "v1" });
    t.notDeepEqual(stored.spec, object.spec);
    t.deepEqual(convert(earlier, stored, own), object);
  }
});
