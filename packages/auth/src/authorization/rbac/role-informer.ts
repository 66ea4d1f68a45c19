/** Keeps a `RoleIndex` equal to the roles and bindings in the watch cache. */
import type { Clock, Log } from "@quorate/base";
import { IndexInformer, type ObjectStores, type StoredObject } from "@quorate/registry";
import { RoleIndex } from "./role-index.ts";

const GROUP = "rbac.authorization.k8s.io";
const ROLES = ["clusterroles", "roles"];
const BINDINGS = ["clusterrolebindings", "rolebindings"];

/** Watches from construction until `stop`. */
export class RoleInformer {
  readonly #index = new RoleIndex();
  readonly #stores: ObjectStores;
  readonly #followers: readonly IndexInformer[];
  #pulledAt = -1;

  constructor(stores: ObjectStores, clock: Clock, log: Log) {
    const index = this.#index;
    this.#stores = stores;
    const follow = (
      resource: string,
      set: (object: StoredObject) => void,
      remove: (key: string) => void,
    ): IndexInformer =>
      new IndexInformer(
        { store: stores.store(GROUP, resource), clock, log },
        { set: (_key, object) => set(object), remove },
      );
    this.#followers = [
      ...ROLES.map((resource) =>
        follow(
          resource,
          (object) => index.setRole(object.decode()),
          (key) => index.removeRole(key),
        ),
      ),
      ...BINDINGS.map((resource) =>
        follow(
          resource,
          (object) => index.setBinding(object.decode()),
          (key) => index.removeBinding(key),
        ),
      ),
    ];
  }

  /** Resolves once it has synced with the watch cache. */
  async ready(): Promise<void> {
    await Promise.all(this.#followers.map((informer) => informer.untilCaughtUp()));
  }

  /** Up to date with this process's cache: a binding applies to the next request after its write. */
  get index(): RoleIndex {
    const { revision } = this.#stores;
    if (revision !== this.#pulledAt) {
      for (const informer of this.#followers) informer.pull();
      this.#pulledAt = revision;
    }
    return this.#index;
  }

  stop(): void {
    for (const informer of this.#followers) informer.stop();
  }
}
