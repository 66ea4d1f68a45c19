/** The order of the page's steps, and what must hold after each. */
import { deepStrictEqual, strictEqual } from "node:assert";
import { messageOf } from "@quorate/base";
import { note } from "../rig/command.ts";
import { type KubeadmNode, RIG_CONFIGURATION } from "./kubeadm-node.ts";
import { Workload } from "./workload.ts";

/** For a loaded machine. */
const TIMEOUTS = "timeouts: {kubernetesAPICall: 5m, controlPlaneComponentHealthCheck: 8m}";

type Nodes = readonly KubeadmNode[];

/** The checks that have failed. They don't end a scenario, whose later steps are slow to reach again. */
export const failures: string[] = [];

async function check(checking: Promise<void>): Promise<void> {
  await checking.catch((error: unknown) => {
    failures.push(messageOf(error));
    note(`FAILED: ${messageOf(error)}`);
  });
}

async function onAll(nodes: Nodes, step: string): Promise<void> {
  note(`${step} on ${nodes.map(({ machine }) => machine.name).join(", ")}`);
  await Promise.all(nodes.map((node) => node.step(step)));
}

async function requireServers(nodes: Nodes, isQuorate: boolean): Promise<void> {
  for (const node of nodes) {
    for (const pod of ["kube-apiserver", "etcd"] as const)
      strictEqual(await node.runsQuorate(pod), isQuorate, `${pod} on ${node.machine.name} is the wrong one`);
  }
}

async function createCluster(nodes: Nodes): Promise<Workload> {
  const [first, ...others] = nodes as [KubeadmNode, ...Nodes];
  await first.step("configure");
  await first.shell(`sed -i '/^patches:/a ${TIMEOUTS}' kubeadm.yaml; echo "$MORE" >> kubeadm.yaml`, {
    MORE: RIG_CONFIGURATION,
  });
  await onAll([first], "init");
  const JOIN = (await first.step("invite")).trim().split("\n").at(-1)!;
  for (const node of others) {
    note(`join on ${node.machine.name}`);
    await node.step("join", { JOIN });
  }
  note("starting the workload");
  return Workload.start(nodes);
}

/** The same images under another tag stand for a new release, so kubeadm replaces every static pod. */
async function upgrade(nodes: Nodes, workload: Workload): Promise<void> {
  const NEXT = "0.99.0";
  for (const node of nodes) {
    const tag = "ctr -n k8s.io images tag localhost/quorate/$name:{$VERSION,$NEXT}";
    await node.shell(`for name in etcd kube-apiserver; do ${tag}; done`, { NEXT });
    await node.step("patches", { VERSION: NEXT });
    await onAll([node], node === nodes[0] ? "upgrade-first" : "upgrade-other");
    const pods = "-n kube-system pod/{etcd,kube-apiserver}-$NODE_NAME";
    const images = await node.shell(`kubectl get ${pods} -o jsonpath={.items[*].spec.containers[0].image}`);
    strictEqual(images, `localhost/quorate/etcd:${NEXT} localhost/quorate/kube-apiserver:${NEXT}`);
    await check(workload.verify(node, `upgraded-${node.machine.name}`));
  }
}

/** kubeadm creates a cluster on Quorate's images, upgrades it, and removes a node. */
export async function newCluster(nodes: Nodes): Promise<void> {
  await onAll(nodes, "install");
  await onAll(nodes, "patches");
  const workload = await createCluster(nodes);
  await requireServers(nodes, true);
  await check(workload.exercise(nodes.at(-1)!, "new"));
  await check(workload.verify(nodes.at(-1)!, "new"));
  await upgrade(nodes, workload);
  if (nodes.length === 1) return;
  await onAll(nodes.slice(-1), "reset");
  const others = nodes.slice(0, -1).map(({ machine }) => machine.name);
  deepStrictEqual(await nodes[0]!.members(), others);
  await check(workload.verify(nodes[0]!, "reset"));
}

/** kubeadm creates a cluster on kube-apiserver and etcd, which is moved to Quorate and back. */
export async function moveAndBack(nodes: Nodes): Promise<void> {
  const first = nodes[0]!;
  const workload = await createCluster(nodes);
  await requireServers(nodes, false);
  for (const step of ["install", "patches", "check"]) await onAll(nodes, step);
  for (const node of nodes) {
    await onAll([node], "move-apiserver");
    await check(workload.verify(node, `moved-${node.machine.name}`));
  }
  for (const step of ["stop-etcd", "start-store"]) await onAll(nodes, step);
  await requireServers(nodes, true);
  await check(workload.exercise(first, "on-quorate"));
  await check(workload.verify(first, "moved-store"));
  note("moved to Quorate");

  await onAll(nodes, "stop-apiserver");
  await onAll([first], "snapshot");
  for (const step of ["restore", "start-originals"]) await onAll(nodes, step);
  await requireServers(nodes, false);
  await check(workload.exercise(first, "back"));
  await check(workload.verify(first, "moved-back"));
}
