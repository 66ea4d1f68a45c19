/**
 * Groups dependents that arrive one after another with the same owners, so that the work queue holds only the
 * first of them. A new leader would otherwise check the ReplicaSet of every pod, and deletions would wait
 * behind those checks.
 *
 *   web-1, web-2, web-3 (owner web), db-1 (owner db)   ->   queue: web-1 (others: web-2, web-3), db-1
 */
import type { OwnerReference } from "@quorate/object";

/** Dependents in one namespace that had the same owners when they were seen. */
export interface Siblings {
  readonly namespace: string;
  readonly owners: readonly OwnerReference[];
  /** The graph keys of all but the first. */
  readonly others: string[];
}

/** Bound: a group lives while its first dependent waits in the work queue. */
export class SiblingGroups {
  readonly #byFirst = new Map<string, Siblings>();
  #last: Siblings | undefined;

  /**
   * Whether the dependent has joined the last group, whose `owners` must be the same array. If not, the
   * caller enqueues it.
   */
  join(key: string, namespace: string, owners: readonly OwnerReference[]): boolean {
    const last = this.#last;
    if (last?.owners === owners && last.namespace === namespace) {
      last.others.push(key);
      return true;
    }
    if (!this.#byFirst.has(key)) {
      this.#last = { namespace, owners, others: [] };
      this.#byFirst.set(key, this.#last);
    }
    return false;
  }

  /** Removes the group that begins with this dependent; undefined unless others have joined it. */
  take(key: string): Siblings | undefined {
    const group = this.#byFirst.get(key);
    if (!group) return undefined;
    this.#byFirst.delete(key);
    // Safety: whoever arrives later needs a check that begins later.
    if (group === this.#last) this.#last = undefined;
    return group.others.length > 0 ? group : undefined;
  }
}
