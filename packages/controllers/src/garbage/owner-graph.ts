/**
 * The garbage collector's dependency graph: objects with owner references, indexed by owner uid. Objects
 * without owners are not stored, so it grows with the references, not with the cluster.
 *
 *   ReplicaSet r (owner Deployment d, blocking)   ->   dependentsOf(d) = [r], isBlocked(d)
 */
import type { OwnerReference } from "@quorate/object";

/** An object with owner references. */
export interface Dependent {
  /** Its graph key. */
  readonly key: string;
  readonly resourceKey: string;
  readonly owners: readonly OwnerReference[];
  readonly isTerminating: boolean;
  /** It is itself in foreground deletion. */
  readonly isDeletingDependents: boolean;
}

/** An owner whose deletion was observed. */
export interface DeletedOwner {
  readonly group: string;
  readonly kind: string;
  /** Empty if it was cluster-scoped. */
  readonly namespace: string;
}

/** Dependents by owner uid, as last observed. */
export class OwnerGraph {
  readonly #byKey = new Map<string, Dependent>();
  readonly #byOwner = new Map<string, Set<Dependent>>();
  /** By uid. Bound: an entry goes with its last dependent. */
  readonly #deleted = new Map<string, DeletedOwner>();

  get size(): number {
    return this.#byKey.size;
  }

  find(key: string): Dependent | undefined {
    return this.#byKey.get(key);
  }

  /** Replaces the object's entry. */
  set(dependent: Dependent): void {
    const known = this.#byKey.get(dependent.key);
    this.#byKey.set(dependent.key, dependent);
    for (const { uid } of dependent.owners) {
      const siblings = this.#byOwner.get(uid);
      if (siblings) siblings.add(dependent);
      else this.#byOwner.set(uid, new Set([dependent]));
    }
    if (known && known !== dependent) this.#unlink(known);
  }

  remove(key: string): void {
    const known = this.#byKey.get(key);
    if (!known) return;
    this.#byKey.delete(key);
    this.#unlink(known);
  }

  /** Remembered for as long as the owner has dependents. */
  markDeleted(uid: string, owner: DeletedOwner): void {
    if (this.#byOwner.has(uid)) this.#deleted.set(uid, owner);
  }

  findDeleted(uid: string): DeletedOwner | undefined {
    return this.#deleted.get(uid);
  }

  #unlink(known: Dependent): void {
    for (const { uid } of known.owners) {
      const siblings = this.#byOwner.get(uid);
      siblings?.delete(known);
      if (siblings?.size !== 0) continue;
      this.#byOwner.delete(uid);
      this.#deleted.delete(uid);
    }
  }

  /** Removes the objects of a resource. */
  removeResource(resourceKey: string): void {
    for (const dependent of [...this.#byKey.values()]) {
      if (dependent.resourceKey === resourceKey) this.remove(dependent.key);
    }
  }

  all(): IterableIterator<Dependent> {
    return this.#byKey.values();
  }

  dependentsOf(uid: string): readonly Dependent[] {
    return [...(this.#byOwner.get(uid) ?? [])];
  }

  /** Whether a dependent has `blockOwnerDeletion`. */
  isBlocked(uid: string): boolean {
    for (const { owners } of this.#byOwner.get(uid) ?? []) {
      if (owners.some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true)) return true;
    }
    return false;
  }
}
