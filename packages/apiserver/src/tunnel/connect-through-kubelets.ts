/**
 * Dials pods through their kubelets' port forwarding, for a server that can reach kubelets but not the pod
 * network.
 */
import { type KubernetesObject, parseFieldSelector, stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import { FORWARD_PROTOCOL, PROTOCOL_VERSION_HEADER, SPDY_PROTOCOL, SpdyConnection } from "@quorate/streams";
import type { Connect } from "../proxy/backend-pool.ts";
import type { Kubelets } from "./kubelets.ts";

async function podAt(stores: ObjectStores, address: string): Promise<KubernetesObject | undefined> {
  const fieldSelector = parseFieldSelector(`status.podIP=${address},status.phase=Running`);
  const { items } = await stores
    .store("", "pods")
    .list({ namespace: "", resourceVersion: "0", fieldSelector });
  return items[0]?.decodeSparsely();
}

/** `otherwise` dials addresses that no running pod has. */
export function connectThroughKubelets(
  stores: ObjectStores,
  kubelets: Kubelets,
  otherwise: Connect,
): Connect {
  return async (host, port) => {
    const pod = await podAt(stores, host);
    if (pod === undefined) return otherwise(host, port);
    const kubelet = await kubelets.find(stringIn(pod.spec, "nodeName"));
    const { namespace, name } = pod.metadata;
    const response = await kubelet.backend().upgrade({
      method: "POST",
      path: `/portForward/${namespace}/${name}`,
      headers: {
        host: kubelet.authority,
        connection: "Upgrade",
        upgrade: SPDY_PROTOCOL,
        [PROTOCOL_VERSION_HEADER]: FORWARD_PROTOCOL,
      },
      hasBody: false,
    });
    if ("status" in response) {
      response.body.destroy();
      throw new Error(`the kubelet of ${name} rejected port forwarding: status code ${response.status}`);
    }
    if (response.head.length > 0) response.socket.unshift(response.head);
    const connection = new SpdyConnection(response.socket, { isServer: false });
    const headers = { port: String(port), requestid: "0" };
    const error = await connection.open({ ...headers, streamtype: "error" });
    error.end();
    const data = await connection.open({ ...headers, streamtype: "data" });
    error.on("data", (why: Buffer) => data.destroy(new Error(String(why))));
    data.once("close", () => connection.close());
    return data;
  };
}
