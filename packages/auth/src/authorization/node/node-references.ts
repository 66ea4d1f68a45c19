/**
 * The Node authorizer's graph: the objects that a node may read because something on it refers to them.
 *
 *   pod dev/web on n1 with secret `key` and claim `data`; volume pv1 bound to that claim, mounted with `ceph`
 *     secrets/dev/key                      -> n1, by the pod
 *     persistentvolumeclaims/dev/data      -> n1, by the pod
 *     persistentvolumes//pv1               -> who reaches the claim
 *     secrets/dev/ceph                     -> who reaches a volume that names it
 */
import { addCount } from "@quorate/base";
import type { StoredObject } from "@quorate/registry";

interface Volume {
  readonly claim: string;
  readonly secrets: ReadonlySet<string>;
}

/** Something on a node: a pod, an attachment, ... */
interface Source {
  readonly node: Node;
  /** The pod, until `targets` have been read from it. */
  unread: StoredObject | undefined;
  targets: readonly string[];
}

interface Node {
  readonly name: string;
  sources: number;
  /** By target: how many of the sources that have been read refer to it. */
  readonly counts: Map<string, number>;
  readonly unread: Set<Source>;
}

const NO_TARGETS: readonly string[] = [];

/**
 * Keys are `resource/namespace/name`. A pod is decoded only when its node asks for something that the pods
 * read so far don't explain, so neither a start nor a binding pays for it.
 */
export class NodeReferences {
  readonly #targetsOf: (pod: StoredObject) => readonly string[];
  readonly #sources = new Map<string, Source>();
  readonly #nodes = new Map<string, Node>();
  readonly #volumes = new Map<string, Volume>();
  /** By secret and claim: how many volumes that are bound to the claim name the secret. */
  readonly #claimsBySecret = new Map<string, Map<string, number>>();

  /** `targetsOf` reads what a pod refers to. */
  constructor(targetsOf: (pod: StoredObject) => readonly string[]) {
    this.#targetsOf = targetsOf;
  }

  /** Something on a node, which may read it and, if it is a `pod`, all that it refers to. */
  setSource(key: string, nodeName: string, pod?: StoredObject): void {
    this.removeSource(key);
    let node = this.#nodes.get(nodeName);
    if (node === undefined) {
      node = { name: nodeName, sources: 0, counts: new Map(), unread: new Set() };
      this.#nodes.set(nodeName, node);
    }
    const source = { node, unread: pod, targets: NO_TARGETS };
    node.sources++;
    if (pod) node.unread.add(source);
    this.#sources.set(key, source);
  }

  /** Whether the references of a source have been read. */
  isRead(key: string): boolean {
    const source = this.#sources.get(key);
    return source !== undefined && source.unread === undefined;
  }

  removeSource(key: string): void {
    const source = this.#sources.get(key);
    if (source === undefined) return;
    this.#sources.delete(key);
    const { node, targets } = source;
    if (--node.sources === 0) this.#nodes.delete(node.name);
    if (source.unread) node.unread.delete(source);
    else count(node.counts, targets, -1);
  }

  /** A persistent volume that is bound to a claim, with the secrets to mount it; it may name one twice. */
  setVolume(key: string, claim: string, secrets: readonly string[]): void {
    this.removeVolume(key);
    const volume = { claim, secrets: new Set(secrets) };
    this.#volumes.set(key, volume);
    this.#countSecrets(volume, 1);
  }

  removeVolume(key: string): void {
    const volume = this.#volumes.get(key);
    if (volume !== undefined) this.#countSecrets(volume, -1);
    this.#volumes.delete(key);
  }

  #countSecrets({ claim, secrets }: Volume, by: number): void {
    for (const secret of secrets) {
      const claims = this.#claimsBySecret.get(secret) ?? new Map<string, number>();
      addCount(claims, claim, by);
      if (claims.size > 0) this.#claimsBySecret.set(secret, claims);
      else this.#claimsBySecret.delete(secret);
    }
  }

  /** Whether something on the node is the object or refers to it, directly or through a volume. */
  reaches(nodeName: string, target: string): boolean {
    const node = this.#nodes.get(nodeName);
    if (node === undefined) return false;
    if (this.#sources.get(target)?.node === node || this.#refersTo(node, target)) return true;
    for (const source of node.unread) {
      source.targets = this.#targetsOf(source.unread!);
      source.unread = undefined;
      node.unread.delete(source);
      count(node.counts, source.targets, 1);
      if (this.#refersTo(node, target)) return true;
    }
    return false;
  }

  #refersTo(node: Node, target: string): boolean {
    if (node.counts.has(target)) return true;
    const volume = this.#volumes.get(target);
    if (volume !== undefined) return node.counts.has(volume.claim);
    const claims = this.#claimsBySecret.get(target);
    if (claims === undefined) return false;
    // All volumes of a storage class may name the same secret.
    const [few, many] = claims.size < node.counts.size ? [claims, node.counts] : [node.counts, claims];
    for (const claim of few.keys()) if (many.has(claim)) return true;
    return false;
  }
}

function count(counts: Map<string, number>, targets: readonly string[], by: number): void {
  for (const target of targets) addCount(counts, target, by);
}
