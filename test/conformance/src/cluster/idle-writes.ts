/** Counts the writes of an idle cluster in its store, where the API servers' own writes show too. */
import { setTimeout as sleep } from "node:timers/promises";
import { type CommandLine, note, run } from "../rig/command.ts";
import type { Machine } from "../rig/machine.ts";
import { STORE_URL } from "./addresses.ts";

const SETTLE_MS = 60_000;
const ALL_KEYS = JSON.stringify({ create_request: { key: "AA==", range_end: "AA==" } });

/** An object for each controller that both Quorate and kube-controller-manager have, and a workload. */
const OBJECTS = `
apiVersion: v1
kind: ResourceQuota
metadata: {name: idle}
spec: {hard: {pods: "10", count/configmaps: "10"}}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {name: idle, annotations: {kubernetes.io/service-account.name: default}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: idle}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: idle}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}, hostPath: {path: /var/lib/idle}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: idle, labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}}
rules: [{apiGroups: [example.com], resources: [idlers], verbs: [get]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: idle}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations: [{expression: "object.noSuchField == 1"}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: idlers.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Idler, plural: idlers}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: idle}
spec:
  selector: {matchLabels: {app: idle}}
  template:
    metadata: {labels: {app: idle}}
    spec: {containers: [{name: idle, image: "busybox:1", command: [sh, -c, "true && sleep 1d > /dev/null"]}]}
`;

interface WatchMessage {
  readonly result?: { readonly created?: boolean; readonly events?: { kv: { key: string } }[] };
}

/** A line for each key in the output of etcd's `/v3/watch`, with its number of writes, then the total. */
export function summarizeWrites(output: string): string {
  const messages = output.split("\n").flatMap((line) => (line ? [JSON.parse(line) as WatchMessage] : []));
  if (!messages[0]?.result?.created) throw new Error(`the store's watch did not start: ${output}`);
  const keys = messages.flatMap(({ result }) => result?.events ?? []).map(({ kv }) => atob(kv.key));
  const lines = [...Map.groupBy(keys.sort(), (key) => key)].map(([key, all]) => `${all.length} ${key}`);
  return [...lines, `${keys.length} writes`].join("\n");
}

/** Creates some objects, lets them settle, and prints the writes of the following minutes. */
export async function printIdleWrites(kubectl: CommandLine, member: Machine, minutes: number): Promise<void> {
  await run([...kubectl, "apply", "-f", "-"], { input: OBJECTS });
  await run([...kubectl, "rollout", "status", "daemonset/idle", "--timeout=10m"]);
  await sleep(SETTLE_MS);
  note(`counting writes for ${minutes} min`);
  // 28 is curl's exit code when the time is up.
  const watch = 'curl -sSN --max-time "$0" -d "$1" "$2/v3/watch"; [ $? = 28 ]';
  const output = await member.run(["sh", "-c", watch, String(minutes * 60), ALL_KEYS, STORE_URL]);
  process.stdout.write(`${summarizeWrites(output)}\n`);
}
