/** A node: containerd, the kubelet and kube-proxy on a machine. */
import { KUBELET_SETTINGS, startContainerd } from "../rig/container-runtime.ts";
import type { Programs } from "../rig/go-programs.ts";
import type { Machine } from "../rig/machine.ts";
import { CLUSTER_CIDR, DNS_ADDRESS } from "./addresses.ts";
import { makeKubeconfig, pkiFile } from "./credentials.ts";

/** What a node needs besides its machine. */
export interface NodeOptions {
  readonly podCidr: string;
  readonly registryUrl: string;
  readonly programs: Programs;
}

/** Starts the node's programs; it registers by itself. */
export async function startNode(machine: Machine, options: NodeOptions): Promise<void> {
  const { name, address } = machine;
  await startContainerd(machine, options.podCidr, options.registryUrl);
  const configuration = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    ...KUBELET_SETTINGS,
    authentication: { x509: { clientCAFile: pkiFile("ca.crt") } },
    clusterDNS: [DNS_ADDRESS],
    clusterDomain: "cluster.local",
    serializeImagePulls: false,
    registryPullQPS: 0,
    runtimeRequestTimeout: "10m",
  };
  await machine.writeFile("/etc/kubelet.json", JSON.stringify(configuration));
  machine.startDaemon("kubelet", [
    await options.programs("kubelet"),
    "--config=/etc/kubelet.json",
    `--kubeconfig=${await makeKubeconfig(name, `/O=system:nodes/CN=system:node:${name}`)}`,
    `--node-ip=${address}`,
  ]);
  machine.startDaemon("kube-proxy", [
    await options.programs("kube-proxy"),
    `--kubeconfig=${await makeKubeconfig(`${name}-proxy`, "/CN=system:kube-proxy")}`,
    // Its nftables mode fails to sync with the nft of Debian 12.
    "--proxy-mode=iptables",
    `--cluster-cidr=${CLUSTER_CIDR}`,
    // The size of the conntrack table is the host's setting: 0 leaves it alone.
    "--conntrack-max-per-core=0",
  ]);
}
