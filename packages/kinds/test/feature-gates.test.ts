/** What test/compat cannot show, because a server's gates are fixed: objects stored under other gates. */
import { FEATURE_GATE_NAMES, type FeatureGateName, FeatureGates } from "@quorate/base/feature-gates";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { disabledFieldRules } from "../src/gates/disabled-fields.ts";
import { UNTAGGED_FIELDS } from "../src/gates/untagged-fields.ts";
import { POD_SPEC_PATHS, TAGGED_FIELDS } from "../src/generated/gated-fields.ts";

/** An object with `value` at a path, and the metadata that any template on the way needs. */
function objectWith(path: string, value: unknown): KubernetesObject {
  const wrap = (inner: unknown, name: string) =>
    name.endsWith("[]") ? { [name.slice(0, -2)]: [inner] } : { metadata: {}, [name]: inner };
  return path.split(".").reduceRight(wrap, value) as KubernetesObject;
}

/** Whether a write keeps the value at a path, under one gate. */
function isKept(
  scope: string,
  gate: string,
  path: string,
  value: unknown,
  given: { isOn?: boolean; isStored?: boolean },
) {
  const [kind = "", ...group] = scope.split(".");
  const rules = disabledFieldRules({ kind, group: group.join("."), namespaced: true, hasStatus: true });
  const gates = new FeatureGates({
    overrides: { ...ALL_ON, [gate as FeatureGateName]: given.isOn ?? false },
  });
  const next = objectWith(path, structuredClone(value));
  const subresource = path.startsWith("status.") ? "status" : "";
  const current = (given.isStored ? objectWith(path, value) : {}) as KubernetesObject;
  rules.dropDisabledFields!(next, current, { gates, subresource } as never);
  return JSON.stringify(next) === JSON.stringify(objectWith(path, value));
}

const ALL_ON = Object.fromEntries(FEATURE_GATE_NAMES.map((name) => [name, true]));
type Row = readonly [scope: string, gate: string, path: string, value: unknown];

const TAGGED = Object.entries(TAGGED_FIELDS).flatMap(([scope, byGate]) =>
  Object.entries<readonly string[]>(byGate)
    .filter(([gate]) => !(gate in (UNTAGGED_FIELDS[scope]?.object ?? {})))
    .flatMap(([gate, paths]) => paths.map((path): Row => [scope, gate, path, 1])),
);
const WORKLOAD = "Workload.scheduling.k8s.io";
const NESTED = "spec.compositePodGroupTemplates[].compositePodGroupTemplates[]";
const UNTAGGED: readonly Row[] = [
  ["PodSpec", "ContainerStopSignals", "initContainers[].lifecycle.stopSignal", "SIGTERM"],
  ["PodSpec", "ContainerRestartRules", "containers[].restartPolicy", "Always"],
  ["PodSpec", "ContainerRestartRules", "initContainers[].restartPolicyRules[].action", "Restart"],
  ["PodSpec", "MatchLabelKeysInPodTopologySpread", "topologySpreadConstraints[].matchLabelKeys", ["a"]],
  ["PodSpec", "PodLevelResources", "resources.limits.cpu", "1"],
  ["PersistentVolumeClaim", "CrossNamespaceVolumeDataSource", "spec.dataSourceRef.namespace", "a"],
  ["Deployment.apps", "DeploymentReplicaSetTerminatingReplicas", "status.terminatingReplicas", 0],
  ["Lease.coordination.k8s.io", "CoordinatedLeaderElection", "spec.preferredHolder", "a"],
  [WORKLOAD, "CompositePodGroup", `${NESTED}.name`, "a"],
  [WORKLOAD, "PodGroupPreemptionPolicy", `${NESTED}.preemptionPolicy`, "Never"],
  [WORKLOAD, "TopologyAwareWorkloadScheduling", `${NESTED}.podGroupTemplates[].schedulingConstraints`, {}],
];
const ROWS = [...TAGGED, ...UNTAGGED].flatMap(([scope, gate, path, value]): Row[] =>
  scope === "PodSpec"
    ? Object.entries(POD_SPEC_PATHS).map(([owner, at]) => [owner, gate, `${at}.${path}`, value])
    : [[scope, gate, path, value]],
);

test("a gated field is dropped unless its gate is enabled or the stored object has it", (t) => {
  t.true(ROWS.length > 400);
  t.deepEqual(
    ROWS.filter((row) => isKept(...row, {})),
    [],
  );
  t.deepEqual(
    ROWS.filter((row) => !isKept(...row, { isOn: true })),
    [],
  );
  t.deepEqual(
    ROWS.filter((row) => !isKept(...row, { isStored: true })),
    [],
  );
});

test("a sidecar needs no gate", (t) => {
  t.true(isKept("Pod", "ContainerRestartRules", "spec.initContainers[].restartPolicy", "Always", {}));
});
