/**
 * What exec, attach and port-forward share: the user needs `create`, not only `get`; the request must be an
 * upgrade; and the client's connection is upgraded only after the kubelet has accepted.
 */
import { badRequest, forbiddenAccess, StatusError } from "@quorate/object";
import { PROTOCOL_VERSION_HEADER, SPDY_PROTOCOL } from "@quorate/streams";
import type { BackendSwitch } from "../proxy/backend.ts";
import { forwardUpgrade, upgradeFor } from "../proxy/forward-upgrade.ts";
import { requestHeaders } from "../proxy/forwarded-headers.ts";
import { sendResponse } from "../proxy/send-response.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { dialFailure } from "./dial-failure.ts";
import type { Kubelet } from "./kubelets.ts";

/** The headers of a WebSocket upgrade. */
const OF_WEB_SOCKET = /^sec-websocket-/;

/**
 * Compat: WebSockets begin with GET, which is `get` to authorization, and yet they do what POST does.
 * Throws a 403 unless the user may `create`.
 */
export async function requireCreation({ api, info, user, ref, name }: ResourceRequest): Promise<void> {
  if (info.verb === "create" || !api.schema.gates.isEnabled("AuthorizePodWebsocketUpgradeCreatePermission"))
    return;
  const result = await api.authorizer.authorize(user, { ...info, verb: "create" });
  if (result.decision !== "allow") throw forbiddenAccess(ref, name, result.reason);
}

/** Whether WebSockets are converted to SPDY for this kubelet; `gate` is the one that allows it. */
export function translatesWebSockets(
  { api }: ResourceRequest,
  kubelet: Kubelet,
  gate: "TranslateStreamCloseWebsocketRequests" | "PortForwardWebsockets",
): boolean {
  const { gates } = api.schema;
  return gates.isEnabled(gate) && !(kubelet.speaksWebSockets && gates.isEnabled("ExtendWebSocketsToKubelet"));
}

/** Throws a 400 unless the request is an upgrade. */
export function requireUpgrade({ exchange }: ResourceRequest): void {
  if (exchange.request.upgradesTo === undefined) throw badRequest("Upgrade request required");
}

/** Joins client and kubelet in the protocol that the client wants; resolves when both are done. */
export async function joinKubelet(request: ResourceRequest, kubelet: Kubelet, path: string): Promise<void> {
  const { exchange } = request;
  const headers = { ...requestHeaders(exchange), host: kubelet.authority };
  try {
    const asked = { method: exchange.method, path, headers, hasBody: false };
    await forwardUpgrade(exchange, kubelet.backend(), asked);
  } catch (error) {
    throw exchange.hasResponded || error instanceof StatusError
      ? error
      : dialFailure(error, kubelet.authority);
  }
}

/** A header of a server's response; `name` in lower case. */
export function headerOf({ rawHeaders }: BackendSwitch, name: string): string | undefined {
  const at = rawHeaders.findIndex((text, index) => index % 2 === 0 && text.toLowerCase() === name);
  return at < 0 ? undefined : rawHeaders[at + 1];
}

/**
 * Requests a SPDY upgrade from a kubelet for a WebSocket client. Undefined if the kubelet declines: the
 * client has then received its response.
 */
export async function requestSpdy(
  { exchange }: ResourceRequest,
  kubelet: Kubelet,
  path: string,
  protocols: readonly string[],
): Promise<BackendSwitch | undefined> {
  const headers = Object.fromEntries(
    Object.entries(requestHeaders(exchange)).filter(([name]) => !OF_WEB_SOCKET.test(name)),
  );
  const asked = {
    method: "POST",
    path,
    headers: {
      ...headers,
      host: kubelet.authority,
      connection: "Upgrade",
      upgrade: SPDY_PROTOCOL,
      [PROTOCOL_VERSION_HEADER]: [...protocols],
    },
    hasBody: false,
  };
  const result = await upgradeFor(exchange, kubelet.backend(), asked).catch((error: unknown) => {
    throw dialFailure(error, kubelet.authority);
  });
  if (!("status" in result)) return result;
  await sendResponse(exchange, result);
  return undefined;
}
