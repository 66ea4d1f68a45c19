/** The node ports that stored Services hold, whichever server wrote them. */
import { needsNodePort } from "@quorate/kinds";
import type { ServiceSpec } from "@quorate/schema/api/core/v1";
import type { CachedObject } from "../cache/cached-object.ts";
import type { EventRing } from "../cache/event-ring.ts";
import type { ResourceCache } from "../cache/resource-cache.ts";

/** The node ports of a Service, including its health check port. */
export function portsOf(spec: ServiceSpec | undefined): Set<number> {
  if (!spec || !needsNodePort(spec)) return new Set();
  const ports = [...(spec.ports ?? []).map(({ nodePort }) => nodePort), spec.healthCheckNodePort];
  return new Set(ports.filter((port): port is number => Boolean(port)));
}

/** An index of the Services' cache by node port. */
export class HeldPorts {
  readonly #services: ResourceCache;
  readonly #onHeld: (port: number) => void;
  /** The number of Services with each port: earlier releases could give a port out twice. */
  readonly #counts = new Map<number, number>();
  #unreadable = 0;
  #ring: EventRing | undefined;
  #sequence = 0;

  /** `onHeld` is called for each port of each Service that is indexed. */
  constructor(services: ResourceCache, onHeld: (port: number) => void) {
    this.#services = services;
    this.#onHeld = onHeld;
  }

  /** False while a Service can't be read, so that its ports are unknown. */
  get isComplete(): boolean {
    this.#catchUp();
    return this.#unreadable === 0;
  }

  has(port: number): boolean {
    this.#catchUp();
    return (this.#counts.get(port) ?? 0) > 0;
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
    if (!service.isReadable(() => {})) {
      this.#unreadable += change;
      return;
    }
    for (const port of portsOf(service.valueAt("spec") as ServiceSpec | undefined)) {
      this.#counts.set(port, (this.#counts.get(port) ?? 0) + change);
      if (change > 0) this.#onHeld(port);
    }
  }
}
