/**
 * An informer of admission configuration objects (webhook configurations, policies, bindings), each parsed
 * for its plugin and sorted by name. As current as this process's watch cache: a configuration applies to the
 * next request after its write.
 */
import type { Clock, Log } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import { IndexInformer, type ObjectStores } from "@quorate/registry";
import type { FindManifests } from "./manifests/static-manifests.ts";

const GROUP = "admissionregistration.k8s.io";

/** Its dependencies. */
export interface InformerDependencies {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
  /** Static manifests, for plugins that support them. */
  readonly manifests?: FindManifests;
}

/** Watches from construction until `stop`. */
export class ConfigurationInformer<Item> {
  readonly #stores: ObjectStores;
  readonly #follower: IndexInformer;
  readonly #byName = new Map<string, Item>();
  #items: readonly Item[] | undefined = [];
  #generation = 0;
  #pulledAt = -1;

  /**
   * `resource` is of admissionregistration.k8s.io. `read` is called once for each revision of an object, in
   * its storage version, and must not throw.
   */
  constructor(
    dependencies: InformerDependencies,
    resource: string,
    read: (object: KubernetesObject) => Item,
  ) {
    const { stores, clock, log } = dependencies;
    this.#stores = stores;
    this.#follower = new IndexInformer(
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

  /** Increases with every change. Costs a comparison where nothing at all was written since. */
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

  /** Resolves once it has synced with the watch cache. */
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
