/** The Service default/kubernetes, through which pods reach the API. */
import type { KubernetesObject } from "@quorate/object";

/** Namespace and name of the Service, and of its Endpoints. */
export const KUBERNETES_SERVICE = { namespace: "default", name: "kubernetes" };
const SERVICE_PORT = 443;

/** The Service's cluster IP and ports. */
export interface KubernetesServiceOptions {
  readonly serviceAddress: string;
  readonly securePort: number;
  /** The node port; absent: the type is ClusterIP. */
  readonly nodePort?: number;
}

/** The service, complete with its defaults. */
export function kubernetesService(options: KubernetesServiceOptions): KubernetesObject {
  const { nodePort } = options;
  const port = { name: "https", port: SERVICE_PORT, protocol: "TCP", targetPort: options.securePort };
  return {
    kind: "Service",
    apiVersion: "v1",
    metadata: { ...KUBERNETES_SERVICE, labels: { component: "apiserver", provider: "kubernetes" } },
    spec: {
      type: nodePort ? "NodePort" : "ClusterIP",
      ...(nodePort && { externalTrafficPolicy: "Cluster" }),
      clusterIP: options.serviceAddress,
      clusterIPs: [options.serviceAddress],
      ipFamilies: [options.serviceAddress.includes(":") ? "IPv6" : "IPv4"],
      ipFamilyPolicy: "SingleStack",
      internalTrafficPolicy: "Cluster",
      sessionAffinity: "None",
      ports: [{ ...port, ...(nodePort && { nodePort }) }],
    },
  };
}
