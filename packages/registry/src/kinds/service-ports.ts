/**
 * The node port allocator. Each port is a key of its own below `ranges/servicenodeports/`, written in one txn
 * with its Service. Deviation: kube-apiserver keeps one bitmap, which writers of all Services contend for and
 * which a crash leaves wrong until it is repaired.
 */
import type { Random } from "@quorate/base";
import { needsHealthPort, needsNodePort } from "@quorate/kinds";
import {
  internalError,
  invalid,
  invalidObject,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectJson,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { ResourceCache } from "../cache/resource-cache.ts";
import type { CompanionWrite } from "../object-writer.ts";
import type { PortRange } from "./port-range.ts";

const SERVICE = { group: "", kind: "Service" };

/** Options of the node port allocator. */
export interface ServicePortsOptions {
  /** Keys are port numbers. */
  readonly ports: ResourceCache;
  readonly services: ResourceCache;
  readonly range: PortRange;
  readonly random: Random;
}

/** Allocates node ports. */
export class ServicePorts {
  readonly #options: ServicePortsOptions;
  /** Ports of Services that another server stored without our allocation key. */
  #foreign: Set<number> | undefined;

  constructor(options: ServicePortsOptions) {
    this.#options = options;
  }

  /** Fills in node ports of `next`; returns the keys to write and to delete. */
  companions(next: KubernetesObject | undefined, current: KubernetesObject | undefined): CompanionWrite[] {
    const before = portsOf(current?.spec);
    if (before.size === 0 && !(next?.spec && needsNodePort(next.spec))) return [];
    if (next) new PortAllocation(next, before, this).take();
    const after = portsOf(next?.spec);
    const { namespace, name } = (next ?? current!).metadata;
    const owner = Buffer.from(objectJson({ service: `${namespace}/${name}` }));
    const { prefix } = this.#options.ports;
    return [
      ...[...after]
        .filter((port) => !before.has(port))
        .map((port) => ({ key: `${prefix}${port}`, value: owner })),
      ...[...before]
        .filter((port) => !after.has(port))
        .map((port) => ({ key: `${prefix}${port}`, value: undefined })),
    ];
  }

  get range(): PortRange {
    return this.#options.range;
  }

  isTaken(port: number): boolean {
    this.#foreign ??= this.#findForeign();
    return this.#foreign.has(port) || this.#options.ports.tree.get(String(port)) !== undefined;
  }

  findFree(isTaken: (port: number) => boolean): number | undefined {
    return this.#options.range.findFree(isTaken, this.#options.random);
  }

  #findForeign(): Set<number> {
    const { services, ports } = this.#options;
    const foreign = new Set<number>();
    services.tree.visit("", undefined, (_key, service) => {
      for (const port of portsOf(service.decode().spec)) if (!ports.tree.get(String(port))) foreign.add(port);
      return true;
    });
    return foreign;
  }
}

/** The port allocations of one write of a Service. */
class PortAllocation {
  readonly #service: KubernetesObject;
  readonly #spec: JsonObject;
  readonly #owned: ReadonlySet<number>;
  readonly #ports: ServicePorts;
  readonly #taken = new Set<number>();

  constructor(service: KubernetesObject, owned: ReadonlySet<number>, ports: ServicePorts) {
    this.#service = service;
    this.#spec = service.spec ?? {};
    this.#owned = owned;
    this.#ports = ports;
  }

  take(): void {
    if (needsNodePort(this.#spec)) this.#allocatePorts();
    if (!needsHealthPort(this.#spec)) return;
    const asked = numberIn(this.#spec, "healthCheckNodePort");
    if (asked === 0) this.#spec.healthCheckNodePort = this.#free("a HealthCheck NodePort");
    else if (!this.#owned.has(asked)) {
      const why = this.#rejection(asked);
      if (why) throw internalError(`failed to allocate requested HealthCheck NodePort ${asked}: ${why}`);
      this.#taken.add(asked);
    }
  }

  #allocatePorts(): void {
    const ports = objectsIn(this.#spec, "ports");
    const isAuto =
      stringIn(this.#spec, "type") === "NodePort" || this.#spec.allocateLoadBalancerNodePorts !== false;
    ports.forEach((port, index) => {
      const asked = numberIn(port, "nodePort");
      if (asked === 0 || this.#owned.has(asked) || this.#taken.has(asked)) return;
      const why = this.#rejection(asked);
      if (why) {
        const error = invalid(`spec.ports[${index}].nodePort`, asked, why);
        throw invalidObject(SERVICE, this.#service.metadata.name ?? "", [error]);
      }
      this.#taken.add(asked);
    });
    if (!isAuto) return;
    const assigned = new AssignedPorts(ports);
    ports.forEach((port, index) => {
      if (numberIn(port, "nodePort") !== 0) return;
      port.nodePort = assigned.findShared(port) ?? this.#free("a nodePort");
      assigned.add(port, index);
    });
  }

  #rejection(port: number): string | undefined {
    const { range } = this.#ports;
    if (!range.contains(port)) {
      return `provided port is not in the valid range. The range of valid ports is ${range}`;
    }
    return this.#ports.isTaken(port) ? "provided port is already allocated" : undefined;
  }

  #free(what: string): number {
    const isTaken = (port: number): boolean =>
      this.#ports.isTaken(port) || this.#taken.has(port) || this.#owned.has(port);
    const port = this.#ports.findFree(isTaken);
    if (port === undefined) throw internalError(`failed to allocate ${what}: range is full`);
    this.#taken.add(port);
    return port;
  }
}

/** The entries of a service that have a node port: the same port of another protocol shares it. */
class AssignedPorts {
  /** Node ports by port, each with the first entry that has both. */
  readonly #byPort = new Map<number, Map<number, number>>();
  readonly #byProtocol = new Map<string, Set<number>>();

  constructor(ports: readonly JsonObject[]) {
    for (const [index, port] of ports.entries()) if (numberIn(port, "nodePort") !== 0) this.add(port, index);
  }

  add(port: JsonObject, index: number): void {
    const [number, nodePort, protocol] = [
      numberIn(port, "port"),
      numberIn(port, "nodePort"),
      stringIn(port, "protocol"),
    ];
    const indexes = this.#byPort.get(number) ?? new Map<number, number>();
    this.#byPort.set(number, indexes.set(nodePort, Math.min(index, indexes.get(nodePort) ?? index)));
    this.#byProtocol.set(protocol, (this.#byProtocol.get(protocol) ?? new Set<number>()).add(nodePort));
  }

  /** The node port of the first entry with the same port that the protocol does not use yet. */
  findShared(port: JsonObject): number | undefined {
    const used = this.#byProtocol.get(stringIn(port, "protocol"));
    let shared: number | undefined;
    let first = Number.POSITIVE_INFINITY;
    for (const [nodePort, index] of this.#byPort.get(numberIn(port, "port")) ?? []) {
      if (index < first && !used?.has(nodePort)) [shared, first] = [nodePort, index];
    }
    return shared;
  }
}

function portsOf(spec: JsonObject | undefined): Set<number> {
  const ports = new Set<number>();
  if (!spec || !needsNodePort(spec)) return ports;
  for (const port of objectsIn(spec, "ports")) ports.add(numberIn(port, "nodePort"));
  ports.add(numberIn(spec, "healthCheckNodePort"));
  ports.delete(0);
  return ports;
}
