/**
 * nodes/proxy: a request to the kubelet of a node, or to another port of its machine. A node's status names
 * both address and kubelet port, so the address is checked whatever the port.
 */
import { messageOf } from "@quorate/base";
import { badRequest, type JsonObject } from "@quorate/object";
import { forward } from "../proxy/forward.ts";
import { isLoopback, mayReach, resolveHost } from "../proxy/global-address.ts";
import { rewriteLinks } from "../proxy/page-links.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { forwardTo, redirectToRoot } from "../verbs/proxy/forward-to.ts";
import { proxiedName } from "../verbs/proxy/proxied-name.ts";
import { proxiedPath } from "../verbs/proxy/proxied-path.ts";

/** Only the kubelet is shown our client certificate. Throws a 400 for an address that is not allowed. */
export async function proxyNode(request: ResourceRequest, options: JsonObject): Promise<void> {
  const { api, exchange } = request;
  const { scheme, name, port } = proxiedName(request.name, "node");
  const kubelet = await api.kubelets.find(name);
  const isKubelet = port === "" || port === String(kubelet.port);
  if (!isKubelet && !/^\d{1,5}$/.test(port)) {
    throw badRequest(`invalid node request ${JSON.stringify(request.name)}`);
  }
  const address = await allowedAddress(request, kubelet.host, isKubelet);
  if (!isKubelet) return forwardTo(request, options, { scheme, host: address, port: Number(port) });
  const url = proxiedPath(request, options);
  if (redirectToRoot(exchange, url)) return;
  const source = { prefix: url.prefix, hosts: [kubelet.authority, exchange.headers.host] };
  await forward(exchange, kubelet.backendAt(address), {
    path: `${url.path || "/"}${url.query}`,
    headers: { host: kubelet.authority },
    rewrite: (response) => rewriteLinks(response, source),
  });
}

/** Safety: the connection goes to the address that was checked; a second DNS lookup could give another. */
async function allowedAddress({ api }: ResourceRequest, host: string, isKubelet: boolean): Promise<string> {
  const addresses = await resolveHost(host).catch((error: unknown) => {
    throw badRequest(messageOf(error));
  });
  const allowsLoopback = isKubelet && api.proxying.reachesLoopbackKubelets === true;
  const isAllowed = (address: string) =>
    mayReach(address, api.proxying) || (allowsLoopback && isLoopback(address));
  if (!addresses.every(isAllowed)) throw badRequest("address not allowed");
  return addresses[0]!;
}
