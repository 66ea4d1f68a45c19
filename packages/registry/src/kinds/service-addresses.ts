/**
 * The cluster IP allocator. Each address is an IPAddress object, written in one txn with its Service, so that
 * no two members can allocate the same one and none leaks. Ranges are the cluster's ServiceCIDRs.
 */
import type { Random } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import { isHeadless } from "@quorate/kinds";
import {
  addressText,
  formatTime,
  internalError,
  invalid,
  invalidObject,
  type KubernetesObject,
  parseIp,
  parseTime,
} from "@quorate/object";
import type { Service, ServiceSpec } from "@quorate/schema/api/core/v1";
import type { IPAddress, ServiceCIDR } from "@quorate/schema/api/networking/v1";
import type { ResourceCache } from "../cache/resource-cache.ts";
import { encodeStored } from "../cache/stored-bytes.ts";
import type { CompanionWrite } from "../guarded-txn.ts";
import { fillSystemMetadata } from "../object-names.ts";
import type { WriteContext } from "../resource-store.ts";
import { AddressRange, blockOf, type IpFamily, type TakenAddresses } from "./address-range.ts";
import { HeldAllocations } from "./held-allocations.ts";
import { familyOf, fillFamilies, keepsFamilies } from "./service-families.ts";

const MANAGED_BY = "ipallocator.k8s.io";
const DEFAULT_SERVICE_CIDR = "kubernetes";
const SERVICE = { group: "", kind: "Service" };

/** Options of the cluster IP allocator. */
export interface ServiceAddressesOptions {
  readonly addresses: ResourceCache;
  readonly services: ResourceCache;
  readonly serviceCidrs: ResourceCache;
  readonly random: Random;
  readonly gates: FeatureGates;
  /** --service-cluster-ip-range: the ranges until there are ServiceCIDRs. */
  readonly defaultCidrs: readonly string[];
}

/** Allocates cluster IPs. */
export class ServiceAddresses {
  readonly #options: ServiceAddressesOptions;
  #ranges: readonly AddressRange[] = [];
  /** The cluster's families, the default one first. */
  #families: readonly IpFamily[] = [];
  #rangesRevision = -1;
  /** A Service may lack its IPAddress: another server stored it without one, or a client deleted that. */
  readonly #held: HeldAllocations<string>;

  constructor(options: ServiceAddressesOptions) {
    this.#options = options;
    this.#held = new HeldAllocations(options.services, addressesOf, { blockOf });
  }

  /** Fills in families and addresses of `next`; returns the IPAddresses to write and to delete. */
  companions(
    next: Service | undefined,
    current: Service | undefined,
    context: WriteContext,
  ): CompanionWrite[] {
    const taken = addressesOf(current?.spec);
    if (!next) return this.#release(taken, current);
    const { spec } = next;
    if (keepsFamilies(spec, current?.spec)) return [];
    this.#readRanges();
    const errors = fillFamilies(spec, current?.spec, this.#families, this.#options.gates);
    if (errors.length > 0) throw invalidObject(SERVICE, next.metadata.name ?? "", errors);
    const added = hasAddresses(spec) ? this.#take(next, firstNewPosition(current?.spec), context.dryRun) : [];
    const kept = new Set(addressesOf(spec));
    return [
      ...added.map((address) => this.#addressWrite(address, next, context)),
      ...this.#release(
        taken.filter((address) => !kept.has(address)),
        current,
      ),
    ];
  }

  /**
   * Allocates an address for each family from position `first` on; returns them. Compat: a dry run gets the
   * network's address, and may request one that is taken.
   */
  #take(service: Service, first: number, dryRun: boolean): string[] {
    const { spec } = service;
    const { ipFamilies = [] } = spec;
    if (first >= ipFamilies.length) return [];
    const ips = ipFamilies.map((_, index) => spec.clusterIPs?.[index] ?? "");
    const added = ipFamilies.slice(first).map((family, offset) => {
      const own = this.#ranges.filter((range) => range.family === family);
      const requested = ips[first + offset];
      if (!requested)
        return dryRun && own[0] ? own[0].cidr.split("/")[0]! : this.#findFree(service, family, own);
      const why = this.#rejection(canonical(requested), own, dryRun);
      if (!why) return canonical(requested);
      const error = invalid("spec.clusterIPs", ips, `failed to allocate IP ${requested}: ${why}`);
      throw invalidObject(SERVICE, service.metadata.name ?? "", [error]);
    });
    spec.clusterIPs = ips.map((ip, index) => ip || added[index - first]!);
    spec.clusterIP ||= spec.clusterIPs[0];
    return added;
  }

  #rejection(address: string, ranges: readonly AddressRange[], dryRun: boolean): string | undefined {
    if (ranges.some((range) => range.contains(address))) {
      return !dryRun && this.#isTaken(address) ? "provided IP is already allocated" : undefined;
    }
    if (!dryRun) return "the provided network does not match the current range";
    const valid = ranges.map((range) => range.cidr).join(", ");
    return `the provided IP (${address}) is not in the valid range. The range of valid IPs is ${valid}`;
  }

  #findFree(service: Service, family: string, ranges: readonly AddressRange[]): string {
    const taken: TakenAddresses = {
      has: (address) => this.#isTaken(address),
      countInBlock: (first) => this.#held.countInBlock(first),
    };
    for (const range of ranges) {
      const address = range.findFree(taken, this.#options.random);
      if (address !== undefined) return address;
    }
    const name = service.metadata.name ?? "";
    // Compat: kube-apiserver says "range is full" without any range, too.
    const hint = ranges.length > 0 ? "" : `; no ${family} ServiceCIDR is ready, see kubectl get servicecidrs`;
    throw internalError(`failed to allocate a serviceIP for Service "${name}": range is full${hint}`);
  }

  #isTaken(address: string): boolean {
    return this.#held.has(address) || this.#options.addresses.tree.get(address) !== undefined;
  }

  #addressWrite(address: string, service: Service, context: WriteContext): CompanionWrite {
    const object: KubernetesObject = {
      kind: "IPAddress",
      apiVersion: "networking.k8s.io/v1",
      metadata: {
        name: address,
        labels: {
          "ipaddress.kubernetes.io/ip-family": familyOf(address),
          "ipaddress.kubernetes.io/managed-by": MANAGED_BY,
        },
      },
      spec: {
        parentRef: {
          resource: "services",
          namespace: service.metadata.namespace ?? "",
          name: service.metadata.name ?? "",
        },
      },
    };
    fillSystemMetadata(object, formatTime(parseTime(context.now)));
    return { key: this.#options.addresses.prefix + address, value: encodeStored(object) };
  }

  /** The IPAddresses that belong to the Service; one that was reallocated to another owner stays. */
  #release(addresses: readonly string[], service: Service | undefined): CompanionWrite[] {
    if (!service) return [];
    const { addresses: cache } = this.#options;
    const { namespace, name } = service.metadata;
    return addresses.flatMap((address) => {
      const parent = (cache.tree.get(address)?.decode() as IPAddress | undefined)?.spec?.parentRef;
      const isOwn = parent !== undefined && parent.namespace === namespace && parent.name === name;
      return isOwn ? [{ key: cache.prefix + address, value: undefined }] : [];
    });
  }

  /**
   * Reads the ranges of all ServiceCIDRs that are ready, if one has changed. The families of the default
   * ServiceCIDR, or else of the flag, come first, and stay configured while none of their ranges is ready.
   */
  #readRanges(): void {
    const { serviceCidrs, defaultCidrs } = this.#options;
    if (this.#rangesRevision === serviceCidrs.changedAt) return;
    const cidrs: string[] = [];
    let primary = defaultCidrs;
    serviceCidrs.tree.visit("", undefined, (name, cached) => {
      const object = cached.decode() as ServiceCIDR;
      if (object.metadata.deletionTimestamp) return true;
      if (name === DEFAULT_SERVICE_CIDR) primary = object.spec.cidrs ?? defaultCidrs;
      if (isReady(object)) cidrs.push(...(object.spec.cidrs ?? []));
      return true;
    });
    const texts = [...new Set(serviceCidrs.tree.size > 0 ? cidrs : defaultCidrs)];
    this.#ranges = texts.map((cidr) => new AddressRange(cidr));
    this.#families = [
      ...new Set([...primary, ...texts].map((cidr) => (cidr.includes(":") ? "IPv6" : "IPv4"))),
    ];
    this.#rangesRevision = serviceCidrs.changedAt;
  }
}

/** A ServiceCIDR without a Ready condition counts as ready. */
function isReady({ status }: ServiceCIDR): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready === undefined || ready.status === "True";
}

function hasAddresses(spec: ServiceSpec): boolean {
  return spec.type !== "ExternalName" && spec.clusterIP !== "None" && !isHeadless(spec);
}

/**
 * The position of the first address that a write may allocate. Safety: validation rejects an update that
 * changes the addresses before it.
 */
function firstNewPosition(old: ServiceSpec | undefined): number {
  if (!old || old.type === "ExternalName") return 0;
  return hasAddresses(old) ? (old.clusterIPs?.length ?? 0) : Number.POSITIVE_INFINITY;
}

function addressesOf(spec: ServiceSpec | undefined): string[] {
  return spec && hasAddresses(spec) ? (spec.clusterIPs ?? []).map(canonical) : [];
}

/** The name of an address's IPAddress. */
function canonical(ip: string): string {
  const bytes = parseIp(ip);
  return bytes ? addressText(bytes) : ip;
}
