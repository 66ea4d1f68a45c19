/**
 * The node port allocator. Each port is a key of its own below `ranges/servicenodeports/`, written in one txn
 * with its Service. Deviation: kube-apiserver keeps one bitmap, which writers of all Services contend for and
 * which a crash leaves wrong until it is repaired. If the store has that bitmap, the same txn updates it, so
 * that a kube-apiserver on the same store never gives out the same port.
 */
import type { Clock, Random } from "@quorate/base";
import { allocatesNodePorts, needsHealthPort, needsNodePort } from "@quorate/kinds";
import { internalError, invalid, invalidObject, objectJson, unclassified } from "@quorate/object";
import type { Service, ServiceSpec } from "@quorate/schema/api/core/v1";
import type { ResourceCache } from "../cache/resource-cache.ts";
import type { CompanionWrite } from "../guarded-txn.ts";
import { HeldAllocations } from "./held-allocations.ts";
import { bitmapWrite, type PortBitmap } from "./port-bitmap.ts";
import type { PortRange } from "./port-range.ts";

const SERVICE = { group: "", kind: "Service" };

/** Options of the node port allocator. */
export interface ServicePortsOptions {
  /** Keys are port numbers. */
  readonly ports: ResourceCache;
  readonly services: ResourceCache;
  readonly range: PortRange;
  readonly random: Random;
  readonly clock: Clock;
  readonly readBitmap: () => Promise<PortBitmap | undefined>;
}

/** kube-apiserver sets a port's bit before it writes the Service, at most one request timeout earlier. */
const PENDING_MS = 60_000;

/** The free ports, as one write sees them. */
interface FreePorts {
  readonly range: PortRange;
  readonly random: Random;
  isTaken(port: number): boolean;
}

/** Allocates node ports. */
export class ServicePorts {
  readonly #options: ServicePortsOptions;
  /** When each port was first seen in the bitmap without a Service. */
  readonly #unheldSince = new Map<number, number>();
  readonly #held: HeldAllocations<number>;

  constructor(options: ServicePortsOptions) {
    this.#options = options;
    this.#held = new HeldAllocations(options.services, portsOf, {
      onHeld: (port) => this.#unheldSince.delete(port),
    });
  }

  /** Reads kube-apiserver's bitmap, if this write involves node ports. */
  async bitmapFor(next: Service | undefined, current: Service | undefined): Promise<PortBitmap | undefined> {
    return involvesPorts(next, current) ? this.#options.readBitmap() : undefined;
  }

  /** Fills in node ports of `next`; returns the keys to write and to delete. */
  companions(
    next: Service | undefined,
    current: Service | undefined,
    dryRun: boolean,
    bitmap: PortBitmap | undefined,
  ): CompanionWrite[] {
    if (!involvesPorts(next, current)) return [];
    const { ports, range, random } = this.#options;
    const leaked = this.#leakedIn(bitmap);
    const revisionOf = (port: number) => ports.tree.get(String(port))?.revision ?? 0;
    // A key without a Service is free: kube-apiserver deletes a Service and leaves our key.
    const isTaken = (port: number) =>
      this.#held.has(port) ||
      (!this.#held.isComplete && revisionOf(port) > 0) ||
      (bitmap?.ports.has(port) === true && !leaked.has(port));
    if (next) new PortAllocation(next, { range, random, isTaken }, dryRun).take(current?.spec);
    const [before, after] = [portsOf(current?.spec), portsOf(next?.spec)];
    const added = [...after].filter((port) => !before.has(port));
    const removed = [...before].filter((port) => !after.has(port));
    const { namespace, name } = (next ?? current!).metadata;
    const owner = Buffer.from(objectJson({ service: `${namespace}/${name}` }));
    const { prefix, changedAt } = ports;
    // Other Services may take other ports during admission.
    const unchangedAt = () =>
      added.some((port) => revisionOf(port) > changedAt) ? changedAt : ports.changedAt;
    const group = { prefix, unchangedAt };
    const writes: CompanionWrite[] = [
      ...added.map((port) => ({ key: prefix + port, value: owner, revision: revisionOf(port), group })),
      ...removed.map((port) => ({ key: prefix + port, value: undefined })),
    ];
    if (!bitmap || writes.length === 0) return writes;
    const write = bitmapWrite(bitmap, added, new Set([...removed, ...leaked]));
    const rebase = async (): Promise<CompanionWrite> => {
      const newest = await this.#options.readBitmap();
      if (!newest || newest.revision === bitmap.revision) return write;
      // The outdated write fails the txn, and the Service allocates again.
      if (added.some((port) => newest.ports.has(port))) return write;
      return bitmapWrite(newest, added, new Set(removed));
    };
    return [...writes, { ...write, rebase }];
  }

  /** The bits that no Service holds or is about to: left by a crash, or by a release that ignored them. */
  #leakedIn(bitmap: PortBitmap | undefined): Set<number> {
    const leaked = new Set<number>();
    if (!bitmap || !this.#held.isComplete) return leaked;
    const { clock, ports } = this.#options;
    const predatesCache = bitmap.revision <= ports.ring.completeSince;
    for (const port of this.#unheldSince.keys()) if (!bitmap.ports.has(port)) this.#unheldSince.delete(port);
    for (const port of bitmap.ports) {
      if (this.#held.has(port)) continue;
      const since = this.#unheldSince.get(port) ?? clock.now() - (predatesCache ? PENDING_MS : 0);
      this.#unheldSince.set(port, since);
      if (predatesCache || clock.now() - since >= PENDING_MS) leaked.add(port);
    }
    return leaked;
  }
}

/** The node ports of a Service, including its health check port. */
function portsOf(spec: ServiceSpec | undefined): Set<number> {
  if (!spec || !needsNodePort(spec)) return new Set();
  const ports = [...(spec.ports ?? []).map(({ nodePort }) => nodePort), spec.healthCheckNodePort];
  return new Set(ports.filter((port): port is number => Boolean(port)));
}

function involvesPorts(next: Service | undefined, current: Service | undefined): boolean {
  return [next, current].some((service) => service?.spec && needsNodePort(service.spec));
}

/** Compat: a dry run does not check the range, and counts up from here or from the last port that it took. */
const DRY_RUN_PORT = 32_768;

/** The port allocations of one write of a Service. */
class PortAllocation {
  readonly #service: Service;
  readonly #ports: FreePorts;
  readonly #dryRun: boolean;
  readonly #taken = new Set<number>();
  #last = DRY_RUN_PORT;

  constructor(service: Service, ports: FreePorts, dryRun: boolean) {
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
      : this.#ports.range.findFree((candidate) => this.#isTaken(candidate), this.#ports.random);
    if (port === undefined) throw internalError(`failed to allocate ${what}: range is full`);
    this.#taken.add(port);
    this.#last = port;
    return port;
  }
}
