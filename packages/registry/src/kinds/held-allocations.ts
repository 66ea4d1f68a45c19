/** The cluster IPs or node ports that stored Services hold, whichever server wrote them. */
import type { ServiceSpec } from "@quorate/schema/api/core/v1";
import type { CachedObject } from "../cache/cached-object.ts";
import type { EventRing } from "../cache/event-ring.ts";
import type { ResourceCache } from "../cache/resource-cache.ts";

/** An index of the Services' cache by cluster IP or by node port. */
export class HeldAllocations<Value> {
  readonly #services: ResourceCache;
  readonly #valuesOf: (spec: ServiceSpec | undefined) => Iterable<Value>;
  readonly #onHeld: (value: Value) => void;
  /** The number of Services with each value: earlier releases could give one out twice. */
  readonly #counts = new Map<Value, number>();
  #unreadable = 0;
  #ring: EventRing | undefined;
  #sequence = 0;

  /** `onHeld` is called for each value of each Service that is indexed. */
  constructor(
    services: ResourceCache,
    valuesOf: (spec: ServiceSpec | undefined) => Iterable<Value>,
    onHeld: (value: Value) => void = () => {},
  ) {
    this.#valuesOf = valuesOf;
    this.#services = services;
    this.#onHeld = onHeld;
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
    for (const value of this.#valuesOf(service.valueAt("spec") as ServiceSpec | undefined)) {
      const count = (this.#counts.get(value) ?? 0) + change;
      if (count > 0) this.#counts.set(value, count);
      else this.#counts.delete(value);
      if (change > 0) this.#onHeld(value);
    }
  }
}
