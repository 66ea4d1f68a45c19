/** Warnings of a pod's containers: duplicate variables, conflicting ports, fractional bytes. */
import { addToGroup, goQuote, objectJson, Quantity } from "@quorate/object";
import type { Container, ContainerPort, PodSpec } from "@quorate/schema/api/core/v1";
import { forEachContainer, someContainer } from "./containers.ts";

/** Bound: n equal ports or paths make n² warnings, of which a response has room for some dozens. */
export const PAIR_WARNINGS_MAX = 200;
/** The resources that are counted in bytes. */
export const BYTE_RESOURCES = ["memory", "ephemeral-storage"];
/** Only a canonical amount with one of these suffixes can be fractional. */
const SMALL_UNIT = /[mun]$|e-/;

/** Warns of a fractional number of bytes in the resource list at `field`. */
export function byteFraction(
  amounts: Readonly<Record<string, string>> | undefined,
  name: string,
  field: string,
): string[] {
  const amount = amounts?.[name];
  if (amount === undefined || !SMALL_UNIT.test(amount)) return [];
  if (Quantity.parse(amount).milliValue() % 1000n === 0n) return [];
  return [`${field}[${name}]: fractional byte value "${amount}" is invalid, must be an integer`];
}

/** Adds the warnings of one container's resources and variables to `found`. */
export function addContainerWarnings({ resources, env }: Container, field: string, found: string[]): void {
  for (const name of BYTE_RESOURCES) {
    for (const half of ["limits", "requests"] as const) {
      if (resources[half]) found.push(...byteFraction(resources[half], name, `${field}.resources.${half}`));
    }
  }
  if (env === undefined || env.length < 2) return;
  const seen = new Set<string>();
  env.forEach(({ name, value = "", valueFrom }, index) => {
    if (seen.size < seen.add(name).size) return;
    const reference = `$(${name})`;
    // A redefinition that refers to the earlier value is intended.
    if (!valueFrom && value !== reference && value.includes(reference)) return;
    const hides = `hides previous definition of ${goQuote(name)}, which may be dropped when using apply`;
    found.push(`${field}.env[${index}]: ${hides}`);
  });
}

interface PlacedPort {
  readonly port: ContainerPort;
  readonly field: string;
}

/** Adds the warnings of the ports of all containers to `found`; `field` is the path of the spec. */
export function addPortWarnings(spec: PodSpec, field: string, found: string[]): void {
  const seen = new Set<number | string>();
  const isRepeated = (key: number | string | undefined) =>
    key !== undefined && seen.size === seen.add(key).size;
  const isSuspect = ({ containerPort, name, hostIP }: ContainerPort) =>
    hostIP || isRepeated(containerPort) || isRepeated(name);
  if (!someContainer(spec, ({ ports }) => ports?.some(isSuspect) === true)) return;
  const placed: PlacedPort[] = [];
  forEachContainer(spec, field, ({ ports = [] }, at) => {
    for (const [index, port] of ports.entries()) placed.push({ port, field: `${at}.ports[${index}]` });
  });
  found.push(...numberWarnings(placed));
  const byName = new Map<string | undefined, string>();
  for (const { port, field: at } of placed) {
    const other = byName.get(port.name);
    if (other === undefined) byName.set(port.name, at);
    else if (port.name) {
      const use = `services and probes that select ports by name will use ${other}`;
      found.push(`${at}: duplicate port name ${goQuote(port.name)} with ${other}, ${use}`);
    }
  }
}

function numberWarnings(ports: readonly PlacedPort[]): string[] {
  const warnings: string[] = [];
  // Indexes of earlier ports by number and protocol, by those and hostPort, and by those and hostIP.
  const earlier = new Map<string, number[]>();
  for (const [index, { port, field }] of ports.entries()) {
    const { name = "", containerPort, protocol = "", hostPort = 0, hostIP = "" } = port;
    if (hostIP !== "" && hostPort === 0) {
      const shown = `{Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
      warnings.push(`${field}: hostIP set without hostPort: ${shown}`);
    }
    const number = objectJson([containerPort, protocol]);
    const onHost = `${number}${hostPort}`;
    const onAddress = `${onHost}/${hostIP}`;
    const sameHostPort = hostIP === "" ? [onHost] : [onAddress, `${onHost}/`];
    const related = hostPort === 0 ? [number] : [`${number}0`, ...sameHostPort];
    for (const at of related.flatMap((key) => earlier.get(key) ?? []).sort((a, b) => a - b)) {
      const other = ports[at]!;
      warnings.push(`${field}: ${portRelation(port, other.port)} port definition with ${other.field}`);
    }
    if (warnings.length >= PAIR_WARNINGS_MAX) return warnings.slice(0, PAIR_WARNINGS_MAX);
    for (const key of [number, onHost, onAddress]) addToGroup(earlier, key, index);
  }
  return warnings;
}

/** How two entries with the same port and protocol conflict. */
function portRelation(port: ContainerPort, other: ContainerPort): string {
  if (port.hostIP === other.hostIP && port.hostPort === other.hostPort) return "duplicate";
  return port.hostPort && other.hostPort ? "dangerously ambiguous" : "overlapping";
}
