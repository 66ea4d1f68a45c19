/** containerd, the pod network, and the kubelet settings that a machine in the sandbox needs. */
import { waitFor } from "./command.ts";
import type { Machine } from "./machine.ts";

/** Fields of a KubeletConfiguration without which a kubelet does not work on a `Machine`. */
export const KUBELET_SETTINGS = {
  cgroupDriver: "cgroupfs",
  failCgroupV1: false,
  failSwapOn: false,
  // Tolerates the read-only sysctls, and a missing CAP_SYS_RESOURCE.
  featureGates: { KubeletInUserNamespace: true },
  // The disk is the host's, however full that is.
  evictionHard: { "nodefs.available": "0%", "imagefs.available": "0%" },
  imageGCHighThresholdPercent: 100,
  makeIPTablesUtilChains: false,
};

/** Starts containerd, with a bridge for pods in `podCidr`. It pulls every image from `registryUrl`. */
export async function startContainerd(machine: Machine, podCidr: string, registryUrl: string): Promise<void> {
  const ipam = { type: "host-local", subnet: podCidr };
  const plugins = [
    { type: "bridge", isDefaultGateway: true, hairpinMode: true, ipam },
    { type: "portmap", capabilities: { portMappings: true } },
  ];
  const network = JSON.stringify({ cniVersion: "1.0.0", name: "pods", plugins });
  await machine.writeFile("/etc/cni/net.d/pods.conflist", network);
  await machine.writeFile(
    "/etc/containerd/config.toml",
    `version = 2
[debug]
level = "warn"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:sandbox"
restrict_oom_score_adj = true
disable_apparmor = true
cni.bin_dir = "/usr/lib/cni"
registry.mirrors."*".endpoint = ["${registryUrl}"]
`,
  );
  machine.startDaemon("containerd", ["containerd"]);
  await waitFor(`containerd on ${machine.name}`, () => machine.run(["ctr", "version"]));
}
