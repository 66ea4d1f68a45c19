/**
 * Says so where this server has lost the store: it still answers from what it knows, roles and bindings too,
 * and that grows old.
 *
 * Deviation: the reference decides on old roles without a word.
 */
import type { ObjectStores } from "@quorate/registry";
import type { Exchange } from "../exchange.ts";
import type { Filter } from "./filter.ts";

/** Warns of old knowledge; free while the store answers. */
export class KnowledgeAgeFilter implements Filter {
  readonly #stores: Pick<ObjectStores, "ageMs">;

  constructor(stores: Pick<ObjectStores, "ageMs">) {
    this.#stores = stores;
  }

  apply(exchange: Exchange): void {
    const ageMs = this.#stores.ageMs();
    if (ageMs === 0) return;
    const seconds = Math.ceil(ageMs / 1_000);
    exchange.warn(`no contact to a majority: what this member knows, roles too, may be ${seconds} s old`);
  }
}
