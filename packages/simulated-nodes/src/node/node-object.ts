/** The Node object of a simulated node, and its current status. */
import { arch, availableParallelism, hostname, release, totalmem } from "node:os";
import { lookupTable } from "@quorate/base";
import { formatTime, type JsonObject, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";

/** The identity of a node. */
export interface NodeIdentity {
  readonly name: string;
  /** Where its kubelet listens. */
  readonly host: string;
  readonly port: number;
  readonly labels: Readonly<Record<string, string>>;
  /** The kubelet version that it reports. */
  readonly version: string;
}

const PODS_MAX = 110;
const ARCHITECTURES: Readonly<Record<string, string>> = lookupTable({ x64: "amd64", ia32: "386" });
/** Reserved for the system: not allocatable to pods. */
const STORAGE = "100Gi";
const HEALTHY: readonly (readonly [type: string, reason: string, message: string])[] = [
  ["MemoryPressure", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
  ["DiskPressure", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
  ["PIDPressure", "KubeletHasSufficientPID", "kubelet has sufficient PID available"],
];

function architecture(): string {
  return ARCHITECTURES[arch()] ?? arch();
}

/** For the node's registration. */
export function nodeObject(identity: NodeIdentity): KubernetesObject {
  const { name, labels } = identity;
  const system = process.platform === "win32" ? "windows" : process.platform;
  return {
    kind: "Node",
    apiVersion: "v1",
    metadata: {
      name,
      labels: {
        "kubernetes.io/arch": architecture(),
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": system === "darwin" ? "linux" : system,
        ...labels,
      },
    },
    spec: {},
    status: nodeStatus(identity, undefined, Date.now()),
  };
}

/** The status for a strategic merge patch; unchanged conditions keep their transition times. */
export function nodeStatus(
  identity: NodeIdentity,
  node: KubernetesObject | undefined,
  nowMs: number,
): JsonObject {
  const { host, port, version } = identity;
  const resources = {
    cpu: String(availableParallelism()),
    memory: `${Math.floor(totalmem() / 1024)}Ki`,
    pods: String(PODS_MAX),
    "ephemeral-storage": STORAGE,
  };
  const now = formatTime(nowMs);
  const condition = (type: string, status: string, reason: string, message: string): JsonObject => {
    const before = objectsIn(node?.status, "conditions").find((one) => stringIn(one, "type") === type);
    const isSame = stringIn(before, "status") === status;
    const lastTransitionTime = isSame ? stringIn(before, "lastTransitionTime") : now;
    return { type, status, reason, message, lastHeartbeatTime: now, lastTransitionTime };
  };
  return {
    capacity: resources,
    allocatable: resources,
    addresses: [
      { type: "InternalIP", address: host },
      // A name that resolves: the node's own name would not.
      { type: "Hostname", address: host === "127.0.0.1" ? "localhost" : host },
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
    conditions: [
      ...HEALTHY.map(([type, reason, message]) => condition(type, "False", reason, message)),
      condition("Ready", "True", "KubeletReady", "the simulated node is ready"),
    ],
    nodeInfo: {
      architecture: architecture(),
      operatingSystem: "linux",
      osImage: `${hostname()} (${process.platform})`,
      kernelVersion: release(),
      kubeletVersion: version,
      kubeProxyVersion: version,
      containerRuntimeVersion: "quorate://0.1.0",
      machineID: "",
      systemUUID: "",
      bootID: "",
    },
    // The API server proxies clients' WebSockets unchanged, without translating them to SPDY.
    declaredFeatures: ["ExtendWebSocketsToKubelet"],
  };
}
