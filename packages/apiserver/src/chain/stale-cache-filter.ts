/**
 * Adds a Warning while this member has lost quorum: it still serves from its caches, including roles and
 * bindings, which grow stale. With --etcd-servers-overrides that may be true of one resource only.
 *
 * Deviation: kube-apiserver authorizes with stale roles silently.
 */
import type { ObjectStores } from "@quorate/registry";
import type { Exchange } from "../exchange.ts";
import type { Filter } from "./filter.ts";

/** Warns of stale caches; costs nothing while the store responds. */
export class StaleCacheFilter implements Filter {
  readonly #stores: Pick<ObjectStores, "ageMs">;

  constructor(stores: Pick<ObjectStores, "ageMs">) {
    this.#stores = stores;
  }

  apply(exchange: Exchange): void {
    const { resource } = exchange;
    const ofRoles = this.#stores.ageMs();
    const ageMs = ofRoles || (resource ? this.#stores.ageMs(resource) : 0);
    if (ageMs === 0) return;
    const stale = ofRoles ? "caches, including roles," : `cache of ${resource!.resource}`;
    exchange.warn(`no quorum: this member's ${stale} may be ${Math.ceil(ageMs / 1_000)} s old`);
  }
}
