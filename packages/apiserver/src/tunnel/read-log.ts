/** pods/log: streams a container's log from its kubelet to the client. */
import { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { badRequest, unclassified } from "@quorate/object";
import { acceptWebSocket, closeWebSocket, offeredProtocols, sendMessage } from "@quorate/streams";
import type { BackendResponse } from "../proxy/backend.ts";
import { RoundTrip } from "../proxy/round-trip.ts";
import { sendResponse } from "../proxy/send-response.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { wantsWebSocket } from "../response/web-socket-sink.ts";
import { dialFailureText } from "./dial-failure.ts";
import { kubeletError } from "./kubelet-error.ts";
import type { Kubelet } from "./kubelets.ts";
import { logQuery } from "./log-options.ts";
import { containerOf, nodeOf, podOf } from "./pod-target.ts";

const BASE64_PROTOCOL = "base64.binary.k8s.io";
const WEB_SOCKET_PROTOCOLS: readonly string[] = ["binary.k8s.io", BASE64_PROTOCOL];

/** Resolves when the log is sent, which may take as long as the container runs. */
export async function readLog(request: ResourceRequest): Promise<void> {
  const { api, exchange, query } = request;
  const asked = logQuery(query, request.name, request.api.schema.gates);
  const pod = await podOf(request);
  const container = containerOf(pod, query.text1("container"));
  const node = nodeOf(pod);
  if (node === "") {
    exchange.respondEmpty(204);
    return;
  }
  const kubelet = await api.kubelets.find(node);
  const path = `/containerLogs/${request.namespace}/${pod.metadata.name}/${container}`;
  const response = await requestLog(request, kubelet, asked === "" ? path : `${path}?${asked}`);
  if (response.status < 200 || response.status > 206) {
    throw await kubeletError(response.status, response.body, request.name);
  }
  if (wantsWebSocket(exchange)) {
    await sendMessages(request, response);
    return;
  }
  // Safety: a log that a shutdown cuts short must not look complete. One that ends by itself may finish.
  if (query.isTrue("follow")) exchange.endWell = () => exchange.abort();
  await sendResponse(exchange, { ...response, status: 200, headers: { "content-type": "text/plain" } });
}

async function requestLog(
  { exchange, query }: ResourceRequest,
  kubelet: Kubelet,
  path: string,
): Promise<BackendResponse> {
  const backend = kubelet.backend(query.isTrue("insecureSkipTLSVerifyBackend"));
  const headers = { host: kubelet.authority, "user-agent": "quorate" };
  const roundTrip = new RoundTrip(backend, { method: "GET", path, headers, hasBody: false });
  const leave = (): void => roundTrip.abort();
  if (exchange.isClosed) leave();
  exchange.sink.on("close", leave);
  try {
    return await roundTrip.send();
  } catch (error) {
    const where = `Get "${kubelet.scheme}://${kubelet.authority}${path}"`;
    throw unclassified(`${where}: ${dialFailureText(error, kubelet.authority)}`);
  } finally {
    exchange.sink.off("close", leave);
  }
}

/** Compat: browsers read a log over a WebSocket, a message for each piece. */
async function sendMessages({ exchange }: ResourceRequest, { body }: BackendResponse): Promise<void> {
  const offered = offeredProtocols(exchange);
  const protocol = offered.length === 0 ? "" : offered.find((name) => WEB_SOCKET_PROTOCOLS.includes(name));
  if (protocol === undefined) {
    body.destroy();
    throw badRequest(`the WebSocket protocols of a log are ${WEB_SOCKET_PROTOCOLS.join(" and ")}`);
  }
  const client = exchange.switchProtocol();
  const webSocket = client && (await acceptWebSocket(client, protocol));
  if (webSocket === undefined) {
    body.destroy();
    return;
  }
  exchange.endWell = () => body.destroy();
  const isBase64 = protocol === BASE64_PROTOCOL;
  const messages = new Writable({
    write(piece: Buffer, _encoding, written) {
      sendMessage(webSocket, isBase64 ? piece.toString("base64") : piece, written);
    },
  });
  webSocket.on("close", () => messages.destroy());
  // Compat: an empty message signals that the log begins.
  messages.write(Buffer.alloc(0));
  await pipeline(body, messages).catch(() => {});
  closeWebSocket(webSocket);
}
