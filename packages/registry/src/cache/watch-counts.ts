/**
 * Counts the open watches by scope (everything, a namespace, one object), for the APF cost of a write. All
 * versions of a resource share the counts, as they share its changes.
 */
import { addCount } from "@quorate/base";

/** The scope of a watch; both absent: everything. */
export interface WatchedScope {
  readonly namespace?: string;
  /** `namespace/name`, or the name alone. */
  readonly key?: string;
}

/** The open watches of one key prefix. */
export class WatchCounts {
  readonly #counts = new Map<string, number>();

  opened(scope: WatchedScope): void {
    addCount(this.#counts, placeOf(scope), 1);
  }

  closed(scope: WatchedScope): void {
    addCount(this.#counts, placeOf(scope), -1);
  }

  /** The number of watches that may see an object; "" if namespace or name is unknown. */
  concerning(namespace: string, name: string): number {
    const counts = this.#counts;
    if (counts.size === 0) return 0;
    const key = namespace === "" ? name : `${namespace}/${name}`;
    return (
      (counts.get("") ?? 0) +
      (namespace === "" ? 0 : (counts.get(`${namespace}/`) ?? 0)) +
      (name === "" ? 0 : (counts.get(key) ?? 0))
    );
  }
}

function placeOf({ namespace = "", key }: WatchedScope): string {
  return key ?? (namespace === "" ? "" : `${namespace}/`);
}
