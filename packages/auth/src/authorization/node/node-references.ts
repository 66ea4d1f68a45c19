/**
 * The Node authorizer's graph: the objects that a node may read because something on it refers to them.
 *
 *   pod dev/web on n1 with secret `key` and claim `data`; volume pv1 bound to that claim, mounted with `ceph`
 *     secrets/dev/key                      -> n1, by the pod
 *     persistentvolumeclaims/dev/data      -> n1, by the pod
 *     persistentvolumes//pv1               -> who reaches the claim
 *     secrets/dev/ceph                     -> who reaches a volume that names it
 */

interface Volume {
  readonly claim: string;
  readonly secrets: readonly string[];
}

interface Source {
  readonly node: string;
  readonly targets: readonly string[];
}

/** Keys are `resource/namespace/name`. */
export class NodeReferences {
  readonly #sources = new Map<string, Source>();
  /** By target: how many sources on each node refer to it. */
  readonly #nodes = new Map<string, Map<string, number>>();
  readonly #volumes = new Map<string, Volume>();
  readonly #volumesBySecret = new Map<string, Set<string>>();

  /** Something on a node (a pod, an attachment, ...) with all that it refers to, itself included. */
  setSource(key: string, node: string, targets: readonly string[]): void {
    const former = this.#sources.get(key);
    if (former?.node === node && isSameList(former.targets, targets)) return;
    this.removeSource(key);
    this.#sources.set(key, { node, targets });
    for (const target of targets) {
      let nodes = this.#nodes.get(target);
      if (nodes === undefined) {
        nodes = new Map();
        this.#nodes.set(target, nodes);
      }
      nodes.set(node, (nodes.get(node) ?? 0) + 1);
    }
  }

  removeSource(key: string): void {
    const source = this.#sources.get(key);
    if (source === undefined) return;
    this.#sources.delete(key);
    for (const target of source.targets) {
      const nodes = this.#nodes.get(target)!;
      const count = nodes.get(source.node)! - 1;
      if (count > 0) nodes.set(source.node, count);
      else nodes.delete(source.node);
      if (nodes.size === 0) this.#nodes.delete(target);
    }
  }

  /** A persistent volume that is bound to a claim, with the secrets to mount it. */
  setVolume(key: string, claim: string, secrets: readonly string[]): void {
    this.removeVolume(key);
    this.#volumes.set(key, { claim, secrets });
    for (const secret of secrets) {
      const volumes = this.#volumesBySecret.get(secret);
      if (volumes) volumes.add(key);
      else this.#volumesBySecret.set(secret, new Set([key]));
    }
  }

  removeVolume(key: string): void {
    for (const secret of this.#volumes.get(key)?.secrets ?? []) {
      const volumes = this.#volumesBySecret.get(secret)!;
      volumes.delete(key);
      if (volumes.size === 0) this.#volumesBySecret.delete(secret);
    }
    this.#volumes.delete(key);
  }

  /** Whether something on the node refers to the object, directly or through a volume. */
  reaches(node: string, target: string): boolean {
    if (this.#nodes.get(target)?.has(node)) return true;
    const volume = this.#volumes.get(target);
    if (volume !== undefined) return this.#nodes.get(volume.claim)?.has(node) ?? false;
    for (const key of this.#volumesBySecret.get(target) ?? []) if (this.reaches(node, key)) return true;
    return false;
  }
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((one, index) => one === b[index]);
}
