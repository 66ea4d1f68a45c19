/** pods/portforward: connections to ports of a pod, between the client and the kubelet. */
import { type JsonObject, listIn } from "@quorate/object";
import { acceptWebSocket, MessageStream, offeredProtocols, tunnelledProtocol } from "@quorate/streams";
import { joinConnections } from "../proxy/join-connections.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { wantsWebSocket } from "../response/web-socket-sink.ts";
import type { Kubelet } from "./kubelets.ts";
import {
  joinKubelet,
  requestSpdy,
  requireCreation,
  requireUpgrade,
  translatesWebSockets,
} from "./open-tunnel.ts";
import { podOf, requireNode } from "./pod-target.ts";

/** Resolves when the client has closed all its connections. */
export async function forwardPort(request: ResourceRequest, admitted: JsonObject): Promise<void> {
  const { api, exchange } = request;
  await requireCreation(request);
  const pod = await podOf(request);
  const kubelet = await api.kubelets.find(requireNode(pod));
  requireUpgrade(request);
  const ports = listIn(admitted, "ports");
  const asked = ports.length === 0 ? "" : `?${new URLSearchParams({ port: ports.join(",") })}`;
  const path = `/portForward/${request.namespace}/${pod.metadata.name}${asked}`;
  const isWebSocket = wantsWebSocket(exchange);
  const tunnel =
    isWebSocket && translatesWebSockets(request, kubelet, "PortForwardWebsockets")
      ? offeredProtocols(exchange).find((name) => tunnelledProtocol(name) !== undefined)
      : undefined;
  if (isWebSocket) api.tunnelMetrics.webSocket("portforward", tunnel !== undefined);
  if (tunnel === undefined) await joinKubelet(request, kubelet, path);
  else await unwrapTunnel(request, kubelet, path, tunnel);
}

/** The client speaks SPDY inside of a WebSocket, the kubelet SPDY alone: the bytes are the same. */
async function unwrapTunnel(
  request: ResourceRequest,
  kubelet: Kubelet,
  path: string,
  protocol: string,
): Promise<void> {
  const agreed = await requestSpdy(request, kubelet, path, [tunnelledProtocol(protocol)!]);
  if (agreed === undefined) return;
  const { exchange } = request;
  const client = exchange.switchProtocol();
  const webSocket = client && (await acceptWebSocket(client, protocol));
  if (webSocket === undefined) {
    agreed.socket.destroy();
    return;
  }
  exchange.endWell = () => agreed.socket.destroy();
  await joinConnections({ socket: new MessageStream(webSocket), head: Buffer.alloc(0) }, agreed);
}
