/** The addresses of this machine, with the one that kube-apiserver would advertise first. */
import { readFileSync } from "node:fs";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";

type Family = NetworkInterfaceInfo["family"];

/** Linux's routing tables, as `/proc/net/route` and `/proc/net/ipv6_route` print them. */
export type RoutingTables = Readonly<Record<Family, string>>;

function readTable(name: string): string {
  try {
    return readFileSync(`/proc/net/${name}`, "latin1");
  } catch {
    // Other systems have no such file: there the first interface is used.
    return "";
  }
}

/** The interfaces of a family's default routes, by ascending metric. */
function defaultInterfaces(tables: RoutingTables, family: Family): string[] {
  const routes = tables[family].split("\n").map((line) => {
    const at = line.trim().split(/\s+/);
    return family === "IPv4"
      ? { name: at[0], destination: `${at[1]}${at[7]}`, metric: Number(at[6]) }
      : { name: at[9], destination: `${at[0]}${at[1]}`, metric: Number.parseInt(at[5] ?? "", 16) };
  });
  const defaults = routes.filter(({ destination }) => /^0+$/.test(destination));
  return defaults.sort((a, b) => a.metric - b.metric).map(({ name = "" }) => name);
}

/**
 * All but loopback and link-local ones. Those on the interface of a default route come first, and among
 * equals those of the `preferred` family.
 */
export function ownAddresses(
  preferred: Family,
  interfaces = networkInterfaces(),
  tables: RoutingTables = { IPv4: readTable("route"), IPv6: readTable("ipv6_route") },
): string[] {
  const usable = (names: readonly string[], family: Family) =>
    names
      .flatMap((name) => interfaces[name] ?? [])
      .filter((one) => one.family === family && !one.internal && !/^(169\.254\.|fe80:)/.test(one.address))
      .map(({ address }) => address);
  const families: readonly Family[] = [preferred, preferred === "IPv4" ? "IPv6" : "IPv4"];
  const routed = families.flatMap((family) => usable(defaultInterfaces(tables, family), family));
  return [...new Set([...routed, ...families.flatMap((family) => usable(Object.keys(interfaces), family))])];
}
