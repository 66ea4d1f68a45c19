/**
 * Pod IPs of a node, from a range derived from the node's name. Nothing listens on them: they only appear in
 * pods and endpoints.
 */
import { createHash } from "node:crypto";

const LAST = 254;

/** Allocates one IP per pod for its lifetime. */
export class PodAddresses {
  readonly #range: string;
  readonly #taken = new Set<string>();
  #next = 1;

  constructor(nodeName: string) {
    const hash = createHash("sha256").update(nodeName).digest();
    this.#range = `10.${128 + (hash[0]! % 64)}.${hash[1]!}`;
  }

  /** `known` is what the pod has already, from an earlier run of the node. */
  take(known: string): string {
    let address = known;
    while (address === "" || (known === "" && this.#taken.has(address) && this.#taken.size < LAST - 1)) {
      this.#next = (this.#next % LAST) + 1;
      address = `${this.#range}.${this.#next}`;
    }
    this.#taken.add(address);
    return address;
  }

  free(address: string): void {
    this.#taken.delete(address);
  }
}
