/** Managed fields of built-in kinds: over versions, and on the way from client-side apply. */

import { customScale } from "@quorate/crd";
import {
  type JsonObject,
  type KubernetesObject,
  type ManagedFieldsEntry,
  ownershipAfterScale,
  scaleOwnership,
} from "@quorate/object";
import { fieldTracking } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";

const schema = builtinSchema();
const NOW = "2026-01-01T00:00:00Z";

function tracking(group: string, version: string, resource: string) {
  return fieldTracking(schema, schema.findResource(group, version, resource)!, "");
}

function checked(group: string, version: string, object: unknown): KubernetesObject {
  const { kind } = object as KubernetesObject;
  return schema.kindOf({ group, version, kind }).check(object).object as unknown as KubernetesObject;
}

test("who owns a field in one version is in the way of an apply in another", (t) => {
  const spec = { minReplicas: 1, maxReplicas: 3, scaleTargetRef: { kind: "Deployment", name: "d" } };
  const metrics = [
    { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } },
  ];
  const made = checked("autoscaling", "v2", {
    kind: "HorizontalPodAutoscaler",
    apiVersion: "autoscaling/v2",
    metadata: { name: "h" },
    spec: { ...spec, metrics },
  });
  tracking("autoscaling", "v2", "horizontalpodautoscalers").update(undefined, made, {
    manager: "ann",
    now: NOW,
  });
  const first = schema.kindOf({ group: "autoscaling", version: "v1", kind: made.kind }).fromStorage(made);
  const config: JsonObject = {
    kind: made.kind,
    apiVersion: "autoscaling/v1",
    metadata: { name: "h" },
    spec: { maxReplicas: 5 },
  };
  const other = tracking("autoscaling", "v1", "horizontalpodautoscalers");
  const bob = { manager: "bob", now: NOW };
  const error = t.throws(() => other.apply(first, config, bob, false));
  t.is(
    error.message,
    'Apply failed with 1 conflict: conflict with "ann" using autoscaling/v2: .spec.maxReplicas',
  );
  const forced = other.apply(first, config, bob, true);
  t.deepEqual(
    forced.metadata.managedFields?.map(({ manager, apiVersion }) => [manager, apiVersion]),
    [
      ["bob", "autoscaling/v1"],
      ["ann", "autoscaling/v2"],
    ],
  );
});

test("kubectl takes over what it has applied from the client's side, and nobody else's changes", (t) => {
  const maps = tracking("", "v1", "configmaps");
  const config = { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "c" }, data: { a: "1", b: "1" } };
  const annotation = "kubectl.kubernetes.io/last-applied-configuration";
  const annotations = { [annotation]: JSON.stringify(config) };
  const live = checked("", "v1", { ...config, metadata: { name: "c", annotations } });
  maps.update(undefined, live, { manager: "kubectl-client-side-apply", now: NOW });
  const kubectl = { manager: "kubectl", now: NOW };
  const next = { ...config, data: { a: "2", b: "1" } };
  const applied = maps.apply(live, next, kubectl, false);
  t.deepEqual(applied["data"], next.data);
  t.is(
    applied.metadata.annotations?.[annotation],
    '{"apiVersion":"v1","data":{"a":"2","b":"1"},"kind":"ConfigMap","metadata":{"name":"c"}}\n',
  );
  const changed = structuredClone(live);
  changed["data"] = { a: "bob", b: "1" };
  maps.update(live, changed, { manager: "bob", now: NOW });
  const error = t.throws(() => maps.apply(changed, next, kubectl, false));
  t.is(error.message, 'Apply failed with 1 conflict: conflict with "bob" using v1: .data.a');
});

test("a scale maps the owner of the replicas to where a CRD keeps them, and back", (t) => {
  const statusReplicasPath = ".status.replicas";
  const path = customScale({ specReplicasPath: ".spec.size.wanted", statusReplicasPath }).replicasPath!;
  const wanted = { "f:spec": { "f:size": { "f:wanted": {} } } };
  const entry = (manager: string, fieldsV1: JsonObject): ManagedFieldsEntry => {
    return {
      manager,
      operation: "Update",
      apiVersion: "x.io/v1",
      time: NOW,
      fieldsType: "FieldsV1",
      fieldsV1,
    };
  };
  const entries = [
    entry("ann", { "f:spec": { ...wanted["f:spec"], "f:text": {} } }),
    entry("bob", { "f:a": {} }),
  ];
  const scale = scaleOwnership(entries, path);
  t.deepEqual(
    scale.map(({ manager, apiVersion, fieldsV1 }) => [manager, apiVersion, fieldsV1]),
    [["ann", "autoscaling/v1", { "f:spec": { "f:replicas": {} } }]],
  );
  t.deepEqual(ownershipAfterScale(entries, scale, path, "x.io/v1"), entries as never);
  const taken = scale.map((one) => ({ ...one, manager: "cid", subresource: "scale" }));
  const after = ownershipAfterScale(entries, taken, path, "x.io/v1");
  t.deepEqual(
    after.map(({ manager, apiVersion, fieldsV1 }) => [manager, apiVersion, fieldsV1]),
    [
      // A new entry has no time, and so comes first.
      ["cid", "x.io/v1", wanted],
      ["ann", "x.io/v1", { "f:spec": { "f:text": {} } }],
      ["bob", "x.io/v1", { "f:a": {} }],
    ],
  );
});
