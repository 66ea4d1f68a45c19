/** SSRF protection of the proxy subresources: they may reach pod addresses, but none of this machine. */
import { lookup } from "node:dns/promises";
import { BlockList, isIP } from "node:net";
import type { ProxySettings } from "./proxy-settings.ts";

const LOCAL = new BlockList();
for (const [network, bits] of [
  ["0.0.0.0", 32],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["224.0.0.0", 4],
  ["255.255.255.255", 32],
] as const) {
  LOCAL.addSubnet(network, bits, "ipv4");
}
for (const [network, bits] of [
  ["::", 128],
  ["::1", 128],
  ["fe80::", 10],
  ["ff00::", 8],
] as const) {
  LOCAL.addSubnet(network, bits, "ipv6");
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8, "ipv4");
LOOPBACK.addAddress("::1", "ipv6");

/** Whether requests may be forwarded to the address: `reachesLoopback` lets all through. */
export function mayReach(address: string, { reachesLoopback }: ProxySettings): boolean {
  const family = isIP(address);
  // An address with a zone is link-local.
  if (family === 0 || address.includes("%")) return false;
  return reachesLoopback === true || !LOCAL.check(address, family === 4 ? "ipv4" : "ipv6");
}

/** Whether an IP address is in 127.0.0.0/8 or is ::1. */
export function isLoopback(address: string): boolean {
  return LOOPBACK.check(address, isIP(address) === 4 ? "ipv4" : "ipv6");
}

/** The IP addresses of a name or address, the preferred one first. Rejects where it has none. */
export async function resolveHost(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  // Safety: Node treats an empty host as localhost when it connects.
  const found = host === "" ? [] : await lookup(host, { all: true });
  if (found.length === 0) throw new Error("no addresses for hostname");
  return found.map(({ address }) => address);
}
