/** The cluster IPs or node ports that stored Services hold, whichever server wrote them. */
import { addCount } from "@quorate/base";
import type { ServiceSpec } from "@quorate/schema/api/core/v1";
import type { CachedObject } from "../cache/cached-object.ts";
import type { EventRing } from "../cache/event-ring.ts";
import type { ResourceCache } from "../cache/resource-cache.ts";

/** What else a HeldAllocations does with each value. */
export interface HeldOptions<Value> {
  /** Called for each value of each Service that is indexed. */
  readonly onHeld?: (value: Value) => void;
  /** The first value of the block in which a value is counted. */
  readonly blockOf?: (value: Value) => Value;
}

/** An index of the Services' cache by cluster IP or by node port. */
export class HeldAllocations<Value> {
  readonly #services: ResourceCache;
  readonly #valuesOf: (spec: ServiceSpec | undefined) => Iterable<Value>;
  readonly #options: HeldOptions<Value>;
  /** The number of Services with each value: earlier releases could give one out twice. */
  readonly #counts = new Map<Value, number>();
  readonly #blockCounts = new Map<Value, number>();
  #unreadable = 0;
  #ring: EventRing | undefined;
  #sequence = 0;

  constructor(
    services: ResourceCache,
    valuesOf: (spec: ServiceSpec | undefined) => Iterable<Value>,
    options: HeldOptions<Value> = {},
  ) {
    this.#valuesOf = valuesOf;
    this.#services = services;
    this.#options = options;
  }

  /** False while a Service can't be read, so that its values are unknown. */
  get isComplete(): boolean {
    this.#catchUp();
    return this.#unreadable === 0;
  }

  has(value: Value): boolean {
    this.#catchUp();
    return this.#counts.has(value);
  }

  /** How many different values are held in the block that begins with `first`; 0 if none begins there. */
  countInBlock(first: Value): number {
    this.#catchUp();
    return this.#blockCounts.get(first) ?? 0;
  }

  #catchUp(): void {
    const { ring, tree } = this.#services;
    if (ring === this.#ring && this.#sequence >= ring.first) {
      for (; this.#sequence < ring.end; this.#sequence++) {
        const { previous, object } = ring.at(this.#sequence);
        if (previous) this.#count(previous, -1);
        if (object) this.#count(object, 1);
      }
      return;
    }
    this.#ring = ring;
    this.#sequence = ring.end;
    this.#counts.clear();
    this.#blockCounts.clear();
    this.#unreadable = 0;
    tree.visit("", undefined, (_key, service) => {
      this.#count(service, 1);
      return true;
    });
  }

  #count(service: CachedObject, change: 1 | -1): void {
    if (service.findReadError()) {
      this.#unreadable += change;
      return;
    }
    const { onHeld, blockOf } = this.#options;
    for (const value of this.#valuesOf(service.valueAt("spec") as ServiceSpec | undefined)) {
      const { size } = this.#counts;
      addCount(this.#counts, value, change);
      if (blockOf && this.#counts.size !== size) addCount(this.#blockCounts, blockOf(value), change);
      if (change > 0) onHeld?.(value);
    }
  }
}
