/**
 * Pod IPs of a node, from a range derived from the node's name. Nothing listens on them: they only appear in
 * pods and endpoints.
 */
import { createHash } from "node:crypto";

const LAST = 254;
/** The names that `--nodes` gives. */
const NUMBERED = /^node-([1-9]\d{0,3})$/;

/** The first three octets. Numbered nodes never share them; two other names do once in 16,384 times. */
function rangeOf(nodeName: string): string {
  const number = Number(NUMBERED.exec(nodeName)?.[1]);
  if (number > 0) return `10.${192 + (number >> 8)}.${number & 255}`;
  const hash = createHash("sha256").update(nodeName).digest();
  return `10.${128 + (hash[0]! % 64)}.${hash[1]!}`;
}

/** Allocates one IP per pod for its lifetime. */
export class PodAddresses {
  readonly #range: string;
  readonly #taken = new Set<string>();
  #next = 1;

  constructor(nodeName: string) {
    this.#range = rangeOf(nodeName);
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
