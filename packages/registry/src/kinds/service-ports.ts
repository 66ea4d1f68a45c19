/**
 * The node port allocator. Each port is a key of its own below `ranges/servicenodeports/`, written in one txn
 * with its Service. Deviation: kube-apiserver keeps one bitmap, which writers of all Services contend for and
 * which a crash leaves wrong until it is repaired.
 */
import type { Random } from "@quorate/base";
import { allocatesNodePorts, needsHealthPort, needsNodePort } from "@quorate/kinds";
import { internalError, invalid, invalidObject, objectJson, unclassified } from "@quorate/object";
import type { Service, ServiceSpec } from "@quorate/schema/api/core/v1";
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
  companions(next: Service | undefined, current: Service | undefined, dryRun: boolean): CompanionWrite[] {
    const before = portsOf(current?.spec);
    if (before.size === 0 && !(next?.spec && needsNodePort(next.spec))) return [];
    if (next) new PortAllocation(next, this, dryRun).take(current?.spec);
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
      for (const port of portsOf(service.decode().spec as ServiceSpec))
        if (!ports.tree.get(String(port))) foreign.add(port);
      return true;
    });
    return foreign;
  }
}

/** Compat: a dry run does not check the range, and counts up from here or from the last port that it took. */
const DRY_RUN_PORT = 32_768;

/** The port allocations of one write of a Service. */
class PortAllocation {
  readonly #service: Service;
  readonly #ports: ServicePorts;
  readonly #dryRun: boolean;
  readonly #taken = new Set<number>();
  #last = DRY_RUN_PORT;

  constructor(service: Service, ports: ServicePorts, dryRun: boolean) {
    this.#dryRun = dryRun;
    this.#service = service;
    this.#ports = ports;
  }

  /** `old` is the stored spec, whose ports the Service has already. */
  take(old: ServiceSpec | undefined): void {
    const { spec } = this.#service;
    if (!needsNodePort(spec)) return;
    if (old) this.#takeForUpdate(spec, old);
    else this.#takeForCreate(spec);
    if (!needsHealthPort(spec) || (old && needsHealthPort(old))) return;
    const requested = spec.healthCheckNodePort;
    const why = requested && this.#reserve(requested);
    if (why) throw internalError(`failed to allocate requested HealthCheck NodePort ${requested}: ${why}`);
    spec.healthCheckNodePort ||= this.#findFree("a HealthCheck NodePort");
  }

  /** Entries with the same port share a node port: the first that one of them names, or a free one. */
  #takeForCreate(spec: ServiceSpec): void {
    const ports = spec.ports ?? [];
    const requested = new Map<number, number>();
    for (const { port, nodePort } of ports)
      if (nodePort && !requested.has(port)) requested.set(port, nodePort);
    const shared = new Map<number, number>();
    ports.forEach((entry, index) => {
      if (!entry.nodePort && !allocatesNodePorts(spec)) return;
      if (!shared.has(entry.port)) {
        const nodePort = requested.get(entry.port);
        if (nodePort) this.#require(nodePort, index);
        shared.set(entry.port, nodePort ?? this.#findFree("a nodePort"));
      }
      entry.nodePort ||= shared.get(entry.port)!;
      if (entry.nodePort !== shared.get(entry.port)) this.#require(entry.nodePort, index);
    });
  }

  /** Entries may name the same node port for different protocols; one that names none gets its own. */
  #takeForUpdate(spec: ServiceSpec, old: ServiceSpec): void {
    const owned = new Set(needsNodePort(old) ? old.ports?.map(({ nodePort }) => nodePort) : []);
    const seen = new Set<string>();
    const ports = spec.ports ?? [];
    ports.forEach(({ protocol, nodePort }, index) => {
      if (!nodePort) return;
      if (!owned.has(nodePort) && !this.#taken.has(nodePort)) this.#require(nodePort, index);
      // Compat: kube-apiserver responds with 500 here, before validation would report the duplicate.
      const identity = `{${protocol} ${nodePort}}`;
      if (seen.has(identity)) throw unclassified(`duplicate nodePort: ${identity}`);
      seen.add(identity);
    });
    if (allocatesNodePorts(spec)) for (const entry of ports) entry.nodePort ||= this.#findFree("a nodePort");
  }

  #require(port: number, index: number): void {
    const why = this.#reserve(port);
    if (!why) return;
    const error = invalid(`spec.ports[${index}].nodePort`, port, why);
    throw invalidObject(SERVICE, this.#service.metadata.name ?? "", [error]);
  }

  /** Returns why the port can't be had, if it can't. */
  #reserve(port: number): string | undefined {
    const { range } = this.#ports;
    if (!this.#dryRun && !range.contains(port)) {
      return `provided port is not in the valid range. The range of valid ports is ${range}`;
    }
    if (this.#isTaken(port)) return "provided port is already allocated";
    this.#taken.add(port);
    this.#last = port;
    return undefined;
  }

  #isTaken(port: number): boolean {
    return this.#taken.has(port) || this.#ports.isTaken(port);
  }

  #findFree(what: string): number {
    const port = this.#dryRun
      ? this.#last + 1
      : this.#ports.findFree((candidate) => this.#isTaken(candidate));
    if (port === undefined) throw internalError(`failed to allocate ${what}: range is full`);
    this.#taken.add(port);
    this.#last = port;
    return port;
  }
}

function portsOf(spec: ServiceSpec | undefined): Set<number> {
  if (!spec || !needsNodePort(spec)) return new Set();
  const ports = [...(spec.ports ?? []).map(({ nodePort }) => nodePort), spec.healthCheckNodePort];
  return new Set(ports.filter((port): port is number => Boolean(port)));
}
