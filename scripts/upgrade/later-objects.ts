/** For each release, objects that the release before it could not have written. */
import type { PlainObject } from "../../packages/testing/src/plane-client.ts";

/** What a release turns on. */
export interface LaterObjects {
  /** Objects with a new field or value, and its JSON text. */
  readonly fields: readonly (readonly [object: PlainObject, text: string])[];
  /** Objects that new CEL functions in those of `fields` reject. */
  readonly rejected?: readonly PlainObject[];
  /** An object of a new cluster-scoped resource, and its path. */
  readonly resource?: readonly [object: PlainObject, path: string];
}

const metadata = { name: "later" };
const labels = { app: "later" };
const containers = [{ name: "c", image: "image" }];
const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "later" };
const queueLength = { metric: { name: "queue" }, target: { type: "Value", value: "1" } };

function workload(kind: string, spec: object, podSpec: object): PlainObject {
  const template = { metadata: { labels }, spec: { containers, ...podSpec } };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata,
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

function autoscaler(spec: object): PlainObject {
  const kind = "HorizontalPodAutoscaler";
  return { apiVersion: "autoscaling/v2", kind, metadata, spec: { scaleTargetRef, maxReplicas: 2, ...spec } };
}

const mutatingPolicy = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "MutatingAdmissionPolicy",
  metadata,
  spec: {
    matchConstraints: {
      resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    },
    reinvocationPolicy: "Never",
    mutations: [{ patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object{}" } }],
  },
};
const DISTINCT = "self.distinct() == self";
const items = {
  type: "array",
  maxItems: 5,
  items: { type: "integer" },
  "x-kubernetes-validations": [{ rule: DISTINCT }],
};
const schema = { openAPIV3Schema: { type: "object", properties: { numbers: items } } };
const crd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "sets.example.com" },
  spec: {
    group: "example.com",
    scope: "Cluster",
    names: { plural: "sets", kind: "Set" },
    versions: [{ name: "v1", served: true, storage: true, schema }],
  },
};
const devices = { apiVersion: "resource.k8s.io/v1", metadata };

/** By minor version. */
export const LATER_OBJECTS: ReadonlyMap<number, LaterObjects> = new Map<number, LaterObjects>([
  [
    35,
    {
      fields: [
        [
          { apiVersion: "v1", kind: "Pod", metadata, spec: { containers, hostnameOverride: "h" } },
          '"hostnameOverride":"h"',
        ],
        [workload("Deployment", {}, { hostnameOverride: "h" }), '"hostnameOverride":"h"'],
        [autoscaler({ behavior: { scaleUp: { tolerance: "50m" } } }), '"tolerance":"50m"'],
        [crd, DISTINCT],
      ],
      rejected: [{ apiVersion: "example.com/v1", kind: "Set", metadata, numbers: [1, 1] }],
    },
  ],
  [
    36,
    {
      fields: [
        [
          { ...devices, kind: "DeviceClass", spec: { extendedResourceName: "example.com/gpu" } },
          '"extendedResourceName":"example.com/gpu"',
        ],
      ],
      resource: [mutatingPolicy, "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies/later"],
    },
  ],
  [
    37,
    {
      fields: [
        [
          workload(
            "StatefulSet",
            { updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 2 } } },
            {},
          ),
          '"maxUnavailable":2',
        ],
        [
          autoscaler({ minReplicas: 0, metrics: [{ type: "External", external: queueLength }] }),
          '"minReplicas":0',
        ],
      ],
      resource: [
        {
          ...devices,
          kind: "DeviceTaintRule",
          spec: { taint: { key: "example.com/t", effect: "NoSchedule" } },
        },
        "/apis/resource.k8s.io/v1/devicetaintrules/later",
      ],
    },
  ],
]);
