/** Warnings of a pod's containers: duplicate names, conflicting ports, fractional bytes. */
import {
  addToGroup,
  hasField,
  type JsonObject,
  numberIn,
  objectIn,
  objectsIn,
  Quantity,
  stringIn,
} from "@quorate/object";

interface Placed {
  readonly container: JsonObject;
  readonly field: string;
}

/** Init containers first, as kube-apiserver visits them. */
function placedContainers(spec: JsonObject, field: string): readonly Placed[] {
  return ["initContainers", "containers", "ephemeralContainers"].flatMap((list) =>
    objectsIn(spec, list).map((container, index) => ({ container, field: `${field}.${list}[${index}]` })),
  );
}

/** Warnings of all containers of the pod whose spec is at `field`. */
export function containerWarnings(spec: JsonObject, field: string): string[] {
  const placed = placedContainers(spec, field);
  return [
    ...placed.flatMap(({ container, field: path }) => [
      ...fractionWarnings(container, path),
      ...envWarnings(container, path),
    ]),
    ...portWarnings(placed),
    ...portNameWarnings(placed),
  ];
}

function fractionWarnings(container: JsonObject, field: string): string[] {
  const resources = objectIn(container, "resources");
  return ["memory", "ephemeral-storage"].flatMap((name) =>
    ["limits", "requests"].flatMap((list) =>
      byteFraction(objectIn(resources, list), name, `${field}.resources.${list}`),
    ),
  );
}

/** Warns of a fractional number of bytes. */
export function byteFraction(amounts: JsonObject, name: string, field: string): string[] {
  if (!hasField(amounts, name)) return [];
  const quantity = Quantity.parse(amounts[name] as string);
  if (quantity.milliValue() % 1000n === 0n) return [];
  return [`${field}[${name}]: fractional byte value "${quantity}" is invalid, must be an integer`];
}

function envWarnings(container: JsonObject, field: string): string[] {
  const seen = new Set<string>();
  return objectsIn(container, "env").flatMap((item, index) => {
    const name = stringIn(item, "name");
    if (!seen.has(name)) {
      seen.add(name);
      return [];
    }
    const value = stringIn(item, "value");
    const reference = `$(${name})`;
    // A redefinition that refers to the earlier value is intended.
    if (!hasField(item, "valueFrom") && value !== reference && value.includes(reference)) return [];
    const hides = `hides previous definition of "${name}", which may be dropped when using apply`;
    return [`${field}.env[${index}]: ${hides}`];
  });
}

interface PlacedPort {
  readonly port: JsonObject;
  readonly field: string;
}

function placedPorts(placed: readonly Placed[]): readonly PlacedPort[] {
  return placed.flatMap(({ container, field }) =>
    objectsIn(container, "ports").map((port, index) => ({ port, field: `${field}.ports[${index}]` })),
  );
}

/** Bound: n equal ports make n² warnings, of which a response has room for some dozens. */
const PORT_WARNINGS_MAX = 200;

function portWarnings(placed: readonly Placed[]): string[] {
  const numbers = new Set<number>();
  const isRepeated = (port: JsonObject) => numbers.size === numbers.add(numberIn(port, "containerPort")).size;
  if (!placed.some(({ container }) => objectsIn(container, "ports").some(isRepeated))) return [];
  const ports = placedPorts(placed);
  const warnings: string[] = [];
  // Indexes of earlier ports by number and protocol, by those and hostPort, and by those and hostIP.
  const earlier = new Map<string, number[]>();
  for (const [index, { port, field }] of ports.entries()) {
    const number = JSON.stringify([numberIn(port, "containerPort"), stringIn(port, "protocol")]);
    const [hostPort, hostIp] = [numberIn(port, "hostPort"), stringIn(port, "hostIP")];
    const onHost = `${number}${hostPort}`;
    const onAddress = `${onHost}/${hostIp}`;
    const sameHostPort = hostIp === "" ? [onHost] : [onAddress, `${onHost}/`];
    const related = hostPort === 0 ? [number] : [`${number}0`, ...sameHostPort];
    for (const at of related.flatMap((key) => earlier.get(key) ?? []).sort((a, b) => a - b)) {
      const other = ports[at]!;
      warnings.push(`${field}: ${portRelation(port, other.port)} port definition with ${other.field}`);
      if (warnings.length === PORT_WARNINGS_MAX) return warnings;
    }
    for (const key of [number, onHost, onAddress]) addToGroup(earlier, key, index);
  }
  return warnings;
}

/** How two entries with the same port and protocol conflict. */
function portRelation(port: JsonObject, other: JsonObject): string {
  const [ip, otherIp] = [stringIn(port, "hostIP"), stringIn(other, "hostIP")];
  const [host, otherHost] = [numberIn(port, "hostPort"), numberIn(other, "hostPort")];
  if (ip === otherIp && host === otherHost) return "duplicate";
  return host === 0 || otherHost === 0 ? "overlapping" : "dangerously ambiguous";
}

function portNameWarnings(placed: readonly Placed[]): string[] {
  const byName = new Map<string, string>();
  return placedPorts(placed).flatMap(({ port, field }) => {
    const name = stringIn(port, "name");
    const other = byName.get(name);
    if (name === "") return [];
    if (other === undefined) {
      byName.set(name, field);
      return [];
    }
    const use = `services and probes that select ports by name will use ${other}`;
    return [`${field}: duplicate port name "${name}" with ${other}, ${use}`];
  });
}
