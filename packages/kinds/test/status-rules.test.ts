import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { type KubernetesObject, textOf } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { strategyFor } from "../src/strategy-for.ts";
import { decoded } from "./support/decoded.ts";

const schema = builtinSchema();
const context: StrategyContext = {
  namespace: "ns",
  subresource: "status",
  now: "2026-01-01T00:00:00Z",
  userName: "tester",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
};

type Part = Record<string, unknown>;
/** `[group/Kind, spec, status before, status asked for, field errors]` */
type Case = readonly [kind: string, spec: Part, before: Part, asked: Part, errorsOf: readonly string[]];

/** The field errors of a status that is written in the place of another. */
function findingsOf([kindPath, spec, before, asked]: Case): string[] {
  const [group, kind] = kindPath.split("/") as [string, string];
  const table = [...schema.resources()].find((one) => one.group === group && one.kind === kind)!;
  const metadata = {
    name: "a",
    uid: "u",
    resourceVersion: "1",
    ...(table.namespaced && { namespace: "ns" }),
  };
  const object = (status: Part) =>
    structuredClone({
      apiVersion: table.version,
      kind,
      metadata,
      spec,
      status,
    }) as unknown as KubernetesObject;
  const next = object(asked);
  const strategy = strategyFor(table);
  strategy.prepareForUpdate(next, object(before), context);
  return strategy.validateUpdate(next, object(before), context).map(textOf);
}

const condition = (type: string, status = "True", more: Part = {}) => ({ type, status, ...more });
const TIME = "2026-01-01T00:00:00Z";
const LATER = "2026-01-01T01:00:00Z";
const DONE = {
  conditions: [condition("Complete"), condition("SuccessCriteriaMet")],
  startTime: TIME,
  completionTime: LATER,
};
const NEGATIVE = "must be greater than or equal to 0";

const cases: readonly Case[] = [
  ["apps/Deployment", {}, {}, { replicas: 2, readyReplicas: 2, availableReplicas: 1 }, []],
  [
    "apps/Deployment",
    {},
    {},
    { replicas: -1 },
    [
      `status.replicas: Invalid value: -1: ${NEGATIVE}`,
      "status.updatedReplicas: Invalid value: 0: cannot be greater than status.replicas",
      "status.readyReplicas: Invalid value: 0: cannot be greater than status.replicas",
      "status.availableReplicas: Invalid value: 0: cannot be greater than status.replicas",
    ],
  ],
  [
    "apps/DaemonSet",
    {},
    { collisionCount: 2 },
    { collisionCount: 1 },
    ["status.collisionCount: Invalid value: 1: cannot be decremented"],
  ],
  [
    "apps/StatefulSet",
    {},
    {},
    { replicas: 3, availableReplicas: 2 },
    ["status.availableReplicas: Invalid value: 2: cannot be greater than status.readyReplicas"],
  ],
  [
    "/ReplicationController",
    {},
    {},
    { replicas: 1, fullyLabeledReplicas: 2 },
    ["status.fullyLabeledReplicas: Invalid value: 2: cannot be greater than status.replicas"],
  ],
  [
    "/Service",
    { type: "ClusterIP" },
    {},
    { loadBalancer: { ingress: [{ ip: "1.2.3.4", ipMode: "VIP" }] } },
    ["status.loadBalancer.ingress: Forbidden: may only be used when `spec.type` is 'LoadBalancer'"],
  ],
  [
    "/Service",
    { type: "LoadBalancer" },
    {},
    { loadBalancer: { ingress: [{ ip: "1.2.3", ipMode: "x" }] } },
    [
      'status.loadBalancer.ingress[0].ip: Invalid value: "1.2.3": must be a valid IP address, (e.g. ' +
        "10.9.8.7 or 2001:db8::ffff)",
      'status.loadBalancer.ingress[0].ipMode: Unsupported value: "x": supported values: "Proxy", "VIP"',
    ],
  ],
  [
    "networking.k8s.io/Ingress",
    {},
    {},
    { loadBalancer: { ingress: [{ hostname: "10.0.0.1" }] } },
    [
      'status.loadBalancer.ingress[0].hostname: Invalid value: "10.0.0.1": must be a DNS name, not ' +
        "an IP address",
    ],
  ],
  [
    "/ResourceQuota",
    {},
    {},
    { hard: { nonsense: "1" }, used: { pods: "-1" } },
    [
      'status.hard[nonsense]: Invalid value: "nonsense": must be a standard resource type or fully qualified',
      'status.hard[nonsense]: Invalid value: "nonsense": must be a standard resource for quota',
      `status.used[pods]: Invalid value: "-1": ${NEGATIVE}`,
    ],
  ],
  [
    "/PersistentVolumeClaim",
    {},
    {},
    { capacity: { storage: "-1" }, allocatedResources: { cpu: "1" } },
    [
      "status.capacity[storage]: Invalid value: -1: must be a valid resource quantity",
      'status.allocatedResources: Unsupported value: "cpu": supported values: "storage"',
    ],
  ],
  [
    "/Node",
    {},
    {},
    {
      capacity: { cpu: "-1" },
      addresses: [
        { type: "a", address: "b" },
        { type: "a", address: "b" },
      ],
    },
    [
      `status.capacity.cpu: Invalid value: "-1": ${NEGATIVE}`,
      'status.addresses[1]: Duplicate value: {"Type":"a","Address":"b"}',
    ],
  ],
  [
    "policy/PodDisruptionBudget",
    {},
    {},
    { expectedPods: -1, conditions: [condition("A", "Maybe")] },
    [
      'status.conditions[0].status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"',
      "status.conditions[0].lastTransitionTime: Required value",
      "status.conditions[0].reason: Required value",
      `status.expectedPods: Invalid value: -1: ${NEGATIVE}`,
    ],
  ],
  [
    "autoscaling/HorizontalPodAutoscaler",
    {},
    {},
    { desiredReplicas: -2 },
    [`status.desiredReplicas: Invalid value: -2: ${NEGATIVE}`],
  ],
  [
    "flowcontrol.apiserver.k8s.io/FlowSchema",
    {},
    {},
    { conditions: [condition("A"), condition("A")] },
    ['status.conditions[1].type: Duplicate value: "A"'],
  ],
  [
    "resource.k8s.io/ResourceClaim",
    {},
    {},
    { reservedFor: [{ resource: "pods", name: "p", uid: "1" }] },
    ["status.reservedFor: Forbidden: may not be specified when `allocated` is not set"],
  ],
  [
    "resource.k8s.io/ResourceClaim",
    {},
    {},
    { devices: [{ driver: "a.b", pool: "p", device: "d" }] },
    [
      'status.devices[0]: Invalid value: {"Driver":"a.b","Pool":"p","Device":"d","ShareID":""}: ' +
        "must be an allocated device in the claim",
    ],
  ],
  [
    "apiextensions.k8s.io/CustomResourceDefinition",
    {},
    {},
    { acceptedNames: { plural: "foos", kind: "Foo", listKind: "Foo" } },
    ['status.acceptedNames.listKind: Invalid value: "Foo": kind and listKind may not be the same'],
  ],
  [
    "/Node",
    {},
    {},
    { declaredFeatures: ["Swap", "Resize/fast", "Resize/fast"] },
    [
      'status.declaredFeatures[1]: Invalid value: "Resize/fast": list must be sorted alphabetically',
      'status.declaredFeatures[2]: Duplicate value: "Resize/fast"',
    ],
  ],
  ["batch/Job", {}, {}, { active: -1 }, [`status.active: Invalid value: -1: ${NEGATIVE}`]],
  [
    "certificates.k8s.io/CertificateSigningRequest",
    {},
    {},
    { certificate: "bm9uZQ==" },
    [
      'status.certificate: Invalid value: "<certificate data>": must contain at least one ' +
        "CERTIFICATE PEM block",
    ],
  ],
  ["batch/Job", {}, { startTime: TIME }, DONE, []],
  [
    "batch/Job",
    { suspend: true },
    {},
    { conditions: [condition("Complete")] },
    [
      "status.completionTime: Required value: completionTime is required for Complete jobs",
      "status.conditions: Invalid value: cannot set Complete=True condition without the " +
        "SuccessCriteriaMet=true condition",
      "status.startTime: Required value: startTime is required for finished job",
    ],
  ],
  [
    "batch/Job",
    {},
    DONE,
    { startTime: LATER },
    [
      "status.conditions: Invalid value: cannot disable the terminal Complete=True condition",
      `status.startTime: Invalid value: "${LATER}": field is immutable for unsuspended job once set`,
      "status.conditions: Invalid value: cannot disable the SuccessCriteriaMet=True condition",
    ],
  ],
  [
    "batch/Job",
    { completionMode: "Indexed", completions: 5, backoffLimitPerIndex: 1 },
    {},
    { completedIndexes: "0,2-3", failedIndexes: "3,9" },
    [
      'status.failedIndexes: Invalid value: "3,9": error parsing failedIndexes: too large index: "9"',
      'status.failedIndexes: Invalid value: "3,9": failedIndexes and completedIndexes overlap at index: 3',
    ],
  ],
  [
    "/Pod",
    { nodeName: "n" },
    { qosClass: "Burstable" },
    { qosClass: "Guaranteed", nominatedNodeName: "m" },
    [
      "status.nominatedNodeName: Forbidden: may not be set on pods that are already bound to a node",
      'status.qosClass: Invalid value: "Guaranteed": field is immutable',
    ],
  ],
  [
    "/Pod",
    {},
    {},
    { podIP: "10.0.0.1", podIPs: [{ ip: "10.0.0.1" }, { ip: "10.0.0.2" }] },
    [
      'status.podIPs: Invalid value: [{"IP":"10.0.0.1"},{"IP":"10.0.0.2"}]: may specify no more ' +
        "than one IP for each IP family",
    ],
  ],
  [
    "/Pod",
    { restartPolicy: "Never", containers: [{ name: "c" }] },
    { containerStatuses: [{ name: "c", state: { terminated: { exitCode: 1 } } }] },
    { containerStatuses: [{ name: "c", state: { running: {} } }] },
    ["status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state"],
  ],
  [
    "/Pod",
    { restartPolicy: "OnFailure", containers: [{ name: "c" }] },
    { containerStatuses: [{ name: "c", state: { terminated: { exitCode: 1 } } }] },
    { containerStatuses: [{ name: "c", state: { running: {} } }] },
    [],
  ],
];

for (const [index, one] of cases.entries()) {
  const [kind, , , , errorsOf] = one;
  const becomes = errorsOf.length > 0 ? "refused" : "taken";
  test(`${index + 1}: the status of a ${kind.split("/")[1]} is ${becomes}`, (t) => {
    t.deepEqual(findingsOf(one), one[4]);
  });
}

test("a pod's claim statuses stay if a write omits them, and are cleared by an empty list", (t) => {
  const pod = (status: Part) => decoded({ apiVersion: "v1", kind: "Pod", status });
  const strategy = strategyFor(schema.findResource("", "v1", "pods")!);
  for (const field of ["resourceClaimStatuses", "nodeAllocatableResourceClaimStatuses"]) {
    const current = pod({ [field]: [{ name: "a", resourceClaimName: "b" }] });
    const after = (sent: unknown) => {
      const next = pod({ [field]: sent, phase: "Running" });
      strategy.prepareForUpdate(next, current, context);
      return next.status?.[field];
    };
    t.is(after(null), current.status?.[field]);
    t.is(after([]), undefined);
  }
});
