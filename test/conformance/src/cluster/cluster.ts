/** The whole conformance cluster, in the sandbox: it ends with this process. */
import { startRegistry } from "../images/registry.ts";
import { testImages } from "../images/test-images.ts";
import { note, run, waitFor } from "../rig/command.ts";
import type { ProgramName, Programs } from "../rig/go-programs.ts";
import { startLoadBalancer } from "../rig/load-balancer.ts";
import { Machine, sandboxPath, startDaemon } from "../rig/machine.ts";
import { GATEWAY } from "../rig/sandbox.ts";
import { API_PORT, MEMBERS, NODES, SERVICE_CIDR } from "./addresses.ts";
import { type ControlPlaneOptions, type Member, startMember } from "./control-plane.ts";
import { COREDNS_MANIFEST } from "./coredns.ts";
import { isApiServerReady, makeCertificates, makeKubeconfig, pkiFile } from "./credentials.ts";
import { startNode } from "./node.ts";

/** The programs that run beside the API servers. */
export const CLUSTER_PROGRAMS: readonly ProgramName[] = [
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
  "kube-proxy",
  "kubectl",
  "coredns",
];

/** A cluster whose nodes are ready and whose DNS works. */
export interface Cluster {
  /** The administrator's. */
  readonly kubeconfig: string;
  readonly members: readonly Member[];
}

/** Starts machines, members, controllers, nodes and CoreDNS. */
export async function startCluster(options: ControlPlaneOptions): Promise<Cluster> {
  const { programs } = options;
  const registryUrl = await startRegistry(GATEWAY, await testImages(sandboxPath("state/layers"), programs));
  await makeCertificates(options.quorate);
  const kubeconfig = await makeKubeconfig("admin", "/O=system:masters/CN=admin");

  note(`starting ${MEMBERS.length} members of ${options.server}`);
  const members = await Promise.all(
    MEMBERS.map(async (host) => startMember(await startRoutedMachine(host), options)),
  );
  const backends = MEMBERS.map(({ address }) => address);
  await startLoadBalancer({ address: GATEWAY, port: API_PORT, backends, isReady: isApiServerReady });

  note(`starting the controllers and ${NODES.length} nodes`);
  await startControllers(programs);
  await Promise.all(
    NODES.map(async (host) => startNode(await startRoutedMachine(host), { ...host, registryUrl, programs })),
  );
  const kubectl = [await programs("kubectl"), `--kubeconfig=${kubeconfig}`] as const;
  await run([...kubectl, "apply", "--server-side", "-f", "-"], { input: COREDNS_MANIFEST });
  await waitFor("CoreDNS to run on each node", () =>
    run([...kubectl, "-n", "kube-system", "rollout", "status", "deployment/coredns", "--timeout=1m"]),
  );
  return { kubeconfig, members };
}

/** Members reach cluster IPs, for webhooks and aggregated API servers, through a node's kube-proxy. */
async function startRoutedMachine({ name, address }: { name: string; address: string }): Promise<Machine> {
  const machine = await Machine.start(name, address);
  const others = NODES.filter((node) => node.name !== name);
  const routes = others.map((node) => `route add ${node.podCidr} via ${node.address}\n`);
  if (others.length === NODES.length) routes.push(`route add ${SERVICE_CIDR} via ${NODES[0]!.address}\n`);
  await machine.run(["ip", "-batch", "-"], { input: routes.join("") });
  return machine;
}

/** They exit when they lose their Lease, so they are restarted, as the kubelet restarts static pods. */
async function startControllers(programs: Programs): Promise<void> {
  const start = async (name: ProgramName, ...flags: string[]) => {
    const kubeconfig = await makeKubeconfig(name, `/CN=system:${name}`);
    const common = [`--kubeconfig=${kubeconfig}`, "--secure-port=0"];
    const restarting = ["sh", "-c", 'while :; do "$@"; sleep 1; done', "sh"] as const;
    startDaemon(name, [...restarting, await programs(name), ...common, ...flags]);
  };
  await start("kube-scheduler");
  await start(
    "kube-controller-manager",
    "--use-service-account-credentials",
    "--node-monitor-grace-period=5m",
    // Its default is a directory of the host, which it would create.
    `--flex-volume-plugin-dir=${sandboxPath("state/flex-volumes")}`,
    `--root-ca-file=${pkiFile("ca.crt")}`,
    `--service-account-private-key-file=${pkiFile("service-account.key")}`,
    `--cluster-signing-cert-file=${pkiFile("ca.crt")}`,
    `--cluster-signing-key-file=${pkiFile("ca.key")}`,
  );
}
