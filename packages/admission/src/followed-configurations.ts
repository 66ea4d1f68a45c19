/**
 * Objects of the API by which a plugin judges (webhook configurations, policies, bindings), each read into
 * what the plugin works with, in the order of their names. As up to date as this process's watch cache: a
 * configuration counts for the request after it was written.
 */
import type { Clock, Log } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import { CompleteFollower, type ObjectStores } from "@quorate/registry";
import type { FindManifests } from "./manifests/static-manifests.ts";

const GROUP = "admissionregistration.k8s.io";

/** What it stands on. */
export interface FollowerGround {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
  /** Rules from files, for plugins that take some. */
  readonly manifests?: FindManifests;
}

/** Follows from its making until `stop`. */
export class FollowedConfigurations<Item> {
  readonly #stores: ObjectStores;
  readonly #follower: CompleteFollower;
  readonly #byName = new Map<string, Item>();
  #items: readonly Item[] | undefined = [];
  #generation = 0;
  #pulledAt = -1;

  /**
   * `resource` is of admissionregistration.k8s.io. `read` is called once for each revision of an object, in
   * its storage version, and must not throw.
   */
  constructor(ground: FollowerGround, resource: string, read: (object: KubernetesObject) => Item) {
    const { stores, clock, log } = ground;
    this.#stores = stores;
    this.#follower = new CompleteFollower(
      { store: stores.store(GROUP, resource), clock, log },
      {
        set: (_key, object) => {
          this.#byName.set(object.name, read(object.decode()));
          this.#changed();
        },
        // Keys are `/name`: these resources have no namespaces.
        remove: (key) => {
          if (this.#byName.delete(key.slice(1))) this.#changed();
        },
      },
    );
  }

  /** Goes up with every change. Costs a comparison where nothing at all was written since. */
  get generation(): number {
    const { revision } = this.#stores;
    if (revision !== this.#pulledAt) {
      this.#follower.pull();
      this.#pulledAt = revision;
    }
    return this.#generation;
  }

  /** All of them, by name. The same list until one changes. */
  get items(): readonly Item[] {
    void this.generation;
    this.#items ??= [...this.#byName.keys()].sort().map((name) => this.#byName.get(name)!);
    return this.#items;
  }

  find(name: string): Item | undefined {
    void this.generation;
    return this.#byName.get(name);
  }

  /** Resolves once everything that the cache holds is known. */
  ready(): Promise<void> {
    return this.#follower.untilCaughtUp();
  }

  stop(): void {
    this.#follower.stop();
  }

  #changed(): void {
    this.#generation++;
    this.#items = undefined;
  }
}
