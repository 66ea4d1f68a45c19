/** Pods and objects that must come through every step unchanged. */
import { deepStrictEqual, strictEqual } from "node:assert";
import { waitFor } from "../rig/command.ts";
import type { KubeadmNode } from "./kubeadm-node.ts";

const CRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions:
  - {name: v1, served: true, storage: true,
     schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;

const OBJECTS = `apiVersion: v1
kind: List
items:
- {apiVersion: example.com/v1, kind: Widget, metadata: {name: web}, spec: {size: 3, note: "a && <b>"}}
- {apiVersion: v1, kind: Secret, metadata: {name: web}, stringData: {index.html: hello}}
- {apiVersion: v1, kind: Service, metadata: {name: web},
   spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}}
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: web}
  spec:
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec:
        tolerations: [{operator: Exists}]
        volumes: [{name: web, secret: {secretName: web}}]
        containers:
        - {name: web, image: "busybox:1", command: [sh, -c, "cd /web && exec httpd -f"],
           volumeMounts: [{name: web, mountPath: /web}]}
`;

const JOB = `apiVersion: batch/v1
kind: Job
metadata: {name: NAME}
spec:
  template:
    spec:
      restartPolicy: Never
      tolerations: [{operator: Exists}]
      containers: [{name: job, image: "busybox:1", command: [echo, NAME]}]
`;

interface Item {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec?: unknown;
  readonly data?: unknown;
  readonly status?: { readonly containerStatuses?: { containerID?: string; state: { running?: object } }[] };
}

function create(node: KubeadmNode, MANIFEST: string): Promise<string> {
  return node.shell('kubectl apply -f - <<< "$MANIFEST"', { MANIFEST });
}

/** Identity and content of the objects, and the running containers of the pods. */
async function stateOf(node: KubeadmNode) {
  const list = async (what: string): Promise<Item[]> =>
    JSON.parse(await node.shell(`kubectl get ${what} -o json`)).items;
  const lists = await Promise.all([
    list("widget/web secret/web service/web ds/web"),
    list("pods -l app=web"),
  ]);
  return lists.flat().map(({ kind, metadata: { name, uid }, spec, data, status }) => {
    const container = status?.containerStatuses?.find(({ state }) => state.running)?.containerID;
    return { kind, name, uid, spec, data, container };
  });
}

/** A web server on every node, and the writes made since. */
export class Workload {
  readonly #state: Awaited<ReturnType<typeof stateOf>>;
  readonly #marks: string[] = [];

  private constructor(state: Awaited<ReturnType<typeof stateOf>>) {
    this.#state = state;
  }

  /** Resolves once a pod runs on each node. */
  static async start(nodes: readonly KubeadmNode[]): Promise<Workload> {
    const first = nodes[0]!;
    await create(first, CRD);
    await waitFor("the objects to be created", () => create(first, OBJECTS));
    await waitFor("a pod on every node", async () => {
      return (await stateOf(first)).filter(({ container }) => container).length === nodes.length;
    });
    return new Workload(await stateOf(first));
  }

  /** Throws if an object or container has changed, or an earlier write is lost. Then writes `mark`. */
  async verify(node: KubeadmNode, mark: string): Promise<void> {
    await waitFor("the API to respond", () => node.shell("kubectl get widget/web"));
    deepStrictEqual(await stateOf(node), this.#state);
    const marks = this.#marks.map((name) => `configmap/${name}`).join(" ");
    await node.shell(`${marks && `kubectl get ${marks};`} kubectl create configmap ${mark}`);
    this.#marks.push(mark);
  }

  /** Throws unless exec works, the pods serve, and controllers, scheduler and kubelet run a new Job. */
  async exercise(node: KubeadmNode, name: string): Promise<void> {
    for (const pod of this.#state.filter(({ kind }) => kind === "Pod"))
      strictEqual(await node.shell(`kubectl exec ${pod.name} -- wget -qO- 127.0.0.1`), "hello");
    await create(node, JOB.replaceAll("NAME", name));
    await node.shell(`kubectl wait --for=condition=Complete job/${name} --timeout=5m`);
    strictEqual(await node.shell(`kubectl logs job/${name}`), `${name}\n`);
  }
}
