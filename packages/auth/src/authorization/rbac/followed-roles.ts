/** Keeps a `RoleIndex` equal to the roles and bindings in the watch cache. */
import type { Clock, Log } from "@quorate/base";
import { CompleteFollower, type ObjectStores, type StoredObject } from "@quorate/registry";
import { RoleIndex } from "./role-index.ts";

const GROUP = "rbac.authorization.k8s.io";
const ROLES = ["clusterroles", "roles"];
const BINDINGS = ["clusterrolebindings", "rolebindings"];

/** Follows from its making until `stop`. */
export class FollowedRoles {
  readonly #index = new RoleIndex();
  readonly #stores: ObjectStores;
  readonly #followers: readonly CompleteFollower[];
  #pulledAt = -1;

  constructor(stores: ObjectStores, clock: Clock, log: Log) {
    const index = this.#index;
    this.#stores = stores;
    const follow = (
      resource: string,
      set: (object: StoredObject) => void,
      remove: (key: string) => void,
    ): CompleteFollower =>
      new CompleteFollower(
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

  /** Resolves once everything that the cache holds is known. */
  async ready(): Promise<void> {
    await Promise.all(this.#followers.map((follower) => follower.untilCaughtUp()));
  }

  /** Up to date with this process's cache: a binding counts for the request after it was written. */
  get index(): RoleIndex {
    const { revision } = this.#stores;
    if (revision !== this.#pulledAt) {
      for (const follower of this.#followers) follower.pull();
      this.#pulledAt = revision;
    }
    return this.#index;
  }

  stop(): void {
    for (const follower of this.#followers) follower.stop();
  }
}
