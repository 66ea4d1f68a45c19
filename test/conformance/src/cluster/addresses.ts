/** The addresses of the conformance cluster. They exist only in the sandbox. */
import { GATEWAY } from "../rig/sandbox.ts";

/** The port of the API servers and of their load balancer. */
export const API_PORT = 6443;
/** The load balancer, which all clients outside of pods use. */
export const API_URL = `https://${GATEWAY}:${API_PORT}`;
/** The store's etcd API, on each member's machine. */
export const STORE_URL = "http://127.0.0.1:2379";
/** The range of cluster IPs. */
export const SERVICE_CIDR = "10.96.0.0/16";
/** The cluster IP of CoreDNS. */
export const DNS_ADDRESS = "10.96.0.10";
/** The range of all pods. */
export const CLUSTER_CIDR = "10.244.0.0/16";
/** The control plane's machines. They are not nodes. */
export const MEMBERS = [1, 2, 3].map((n) => ({ name: `m${n}`, address: `10.77.0.1${n}` }));
/** The nodes' machines. */
export const NODES = [1, 2].map((n) => ({
  name: `node${n}`,
  address: `10.77.0.2${n}`,
  podCidr: `10.244.${n}.0/24`,
}));
