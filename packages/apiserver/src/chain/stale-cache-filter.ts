/**
 * Adds a Warning while this member has lost quorum: it still serves from its caches, including roles and
 * bindings, which grow stale.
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
    const ageMs = this.#stores.ageMs();
    if (ageMs === 0) return;
    const seconds = Math.ceil(ageMs / 1_000);
    exchange.warn(`no quorum: this member's caches, including roles, may be ${seconds} s old`);
  }
}
