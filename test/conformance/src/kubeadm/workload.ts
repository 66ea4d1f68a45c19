/** Pods and objects that must come through every step unchanged. */
import { deepStrictEqual, match, ok, rejects, strictEqual } from "node:assert";
import { waitFor } from "../rig/command.ts";
import type { KubeadmNode } from "./kubeadm-node.ts";
import { Traffic } from "./traffic.ts";
import { startWebhooks } from "./webhooks.ts";

/** What each API server writes for the later ones to read. The Secret is encrypted; the Event has a lease. */
const OBJECTS = `apiVersion: v1
kind: List
items:
- {apiVersion: example.com/v2, kind: Widget, metadata: METADATA, spec: {replicas: 3, note: "a && <b>"}}
- {apiVersion: v1, kind: Secret, metadata: METADATA, stringData: {index.html: hello}}
- {apiVersion: v1, kind: Event, metadata: METADATA, involvedObject: {namespace: default}}
- {apiVersion: v1, kind: Service, metadata: METADATA,
   spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}}
`;

const WEB = `apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: web, labels: {app: web}}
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
  readonly spec?: { readonly ports?: { nodePort: number }[] };
  readonly data?: unknown;
  readonly status?: { readonly containerStatuses?: { containerID?: string; state: { running?: object } }[] };
}

/** Runs kubectl against the node's own API server. */
function kubectl(node: KubeadmNode, args: string, INPUT = ""): Promise<string> {
  return node.shell(`kubectl --server "https://$NODE_IP:6443" ${args} <<< "$INPUT"`, { INPUT });
}

function create(node: KubeadmNode, manifest: string): Promise<string> {
  return kubectl(node, "apply -f -", manifest);
}

function createObjects(node: KubeadmNode, name: string): Promise<string> {
  return create(node, OBJECTS.replaceAll("METADATA", `{name: ${name}, labels: {app: web}}`));
}

/** Identity and content of the objects, and the running containers of the pods. */
async function stateOf(node: KubeadmNode) {
  const kinds = "widgets.v2.example.com,secrets,events,services,daemonsets,pods";
  const items: Item[] = JSON.parse(await kubectl(node, `get ${kinds} -l app=web -o json`)).items;
  return items.map(({ kind, metadata: { name, uid }, spec, data, status }) => {
    const container = status?.containerStatuses?.find(({ state }) => state.running)?.containerID;
    return { kind, name, uid, spec, data, container };
  });
}

type State = Awaited<ReturnType<typeof stateOf>>;

/** A web server on every node, and the writes made since. */
export class Workload {
  readonly #token: string;
  readonly #traffic: Traffic;
  #state: State;

  private constructor(state: State, token: string, traffic: Traffic) {
    this.#state = state;
    this.#token = token;
    this.#traffic = traffic;
  }

  /** Resolves once a pod runs on each node. */
  static async start(nodes: readonly KubeadmNode[]): Promise<Workload> {
    const first = nodes[0]!;
    await create(first, await startWebhooks());
    await waitFor("the objects to be created", () => createObjects(first, "web"));
    await create(first, WEB);
    await waitFor("a pod on every node", async () => {
      return (await stateOf(first)).filter(({ container }) => container).length === nodes.length;
    });
    const token = (await kubectl(first, "create token default")).trim();
    return new Workload(await stateOf(first), token, await Traffic.start(first));
  }

  /** Throws if an object or container has changed, or a write is lost. Then writes objects named `mark`. */
  async verify(node: KubeadmNode, mark: string): Promise<void> {
    await waitFor("the API to respond", () => kubectl(node, "get widget/web"));
    deepStrictEqual(await stateOf(node), this.#state);
    const user = `--kubeconfig /dev/null --certificate-authority /etc/kubernetes/pki/ca.crt`;
    match(await kubectl(node, `${user} --token ${this.#token} auth whoami`), /:default:default/);
    const { nodePort } = this.#state.findLast(({ kind }) => kind === "Service")!.spec!.ports![0]!;
    await rejects(
      kubectl(node, `create service nodeport twin --tcp 80 --node-port ${nodePort}`),
      /allocated/,
    );

    await createObjects(node, mark);
    this.#state = await stateOf(node);
    const widget = this.#state.find(({ kind, name }) => kind === "Widget" && name === mark);
    deepStrictEqual(widget?.spec, { replicas: 3, note: "a && <b>", admitted: true });
    ok((await node.stored(`/registry/secrets/default/${mark}`)).value.startsWith("k8s:enc:aescbc:"));
    ok((await node.stored("/registry/events/default/web")).secondsLeft > 0, "the Event has lost its lease");
    await this.#traffic.verify();
  }

  /** Throws unless exec works, the pods serve, and controllers, scheduler and kubelet run a new Job. */
  async exercise(node: KubeadmNode, name: string): Promise<void> {
    for (const pod of this.#state.filter(({ kind }) => kind === "Pod"))
      strictEqual(await kubectl(node, `exec ${pod.name} -- wget -qO- 127.0.0.1`), "hello");
    await create(node, JOB.replaceAll("NAME", name));
    await node.shell(`kubectl wait --for=condition=Complete job/${name} --timeout=5m`);
    strictEqual(await node.shell(`kubectl logs job/${name}`), `${name}\n`);
  }
}
