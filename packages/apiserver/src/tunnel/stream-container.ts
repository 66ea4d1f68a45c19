/** pods/exec and pods/attach: a command's streams, between the client and the kubelet of the pod. */
import { badRequest, isTrueIn, type JsonObject, stringIn, stringsIn } from "@quorate/object";
import { type CommandOptions, offeredProtocols } from "@quorate/streams";
import type { ResourceRequest } from "../resource-request.ts";
import { wantsWebSocket } from "../response/web-socket-sink.ts";
import { joinKubelet, requireCreation, requireUpgrade, translatesWebSockets } from "./open-tunnel.ts";
import { containerOf, podOf, requireNode } from "./pod-target.ts";
import { translateCommand } from "./translate-command.ts";

/** The WebSocket protocol that older kubelets don't speak. */
const TRANSLATED_PROTOCOL = "v5.channel.k8s.io";

/** Runs a command in a container, attaching the client to its streams. */
export function execContainer(request: ResourceRequest, admitted: JsonObject): Promise<void> {
  return streamContainer(request, "exec", admitted);
}

/** Attaches the client to a running container's streams. */
export function attachContainer(request: ResourceRequest, admitted: JsonObject): Promise<void> {
  return streamContainer(request, "attach", admitted);
}

async function streamContainer(
  request: ResourceRequest,
  action: "exec" | "attach",
  admitted: JsonObject,
): Promise<void> {
  const { api, exchange } = request;
  await requireCreation(request);
  const pod = await podOf(request);
  const container = containerOf(pod, stringIn(admitted, "container"));
  const kubelet = await api.kubelets.find(requireNode(pod));
  requireUpgrade(request);
  const options: CommandOptions = {
    stdin: isTrueIn(admitted, "stdin"),
    stdout: isTrueIn(admitted, "stdout"),
    stderr: isTrueIn(admitted, "stderr"),
    tty: isTrueIn(admitted, "tty"),
  };
  const command = stringsIn(admitted, "command");
  const wanted = new URLSearchParams(command.map((word): [string, string] => ["command", word]));
  const names = { stdin: "input", stdout: "output", stderr: "error", tty: "tty" } as const;
  for (const [name, told] of Object.entries(names)) {
    if (options[name as keyof CommandOptions]) wanted.append(told, "1");
  }
  const path = `/${action}/${request.namespace}/${pod.metadata.name}/${container}?${wanted}`;
  const isWebSocket = wantsWebSocket(exchange);
  const isTranslated =
    isWebSocket &&
    translatesWebSockets(request, kubelet, "TranslateStreamCloseWebsocketRequests") &&
    offeredProtocols(exchange).includes(TRANSLATED_PROTOCOL);
  if (isWebSocket) api.tunnelMetrics.webSocket(action, isTranslated);
  if (!isTranslated) return joinKubelet(request, kubelet, path);
  if (!options.stdin && !options.stdout && !options.stderr) {
    throw badRequest("you must specify at least 1 of stdin, stdout, stderr");
  }
  return translateCommand(request, kubelet, path, { options, protocol: TRANSLATED_PROTOCOL });
}
