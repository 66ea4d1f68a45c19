/**
 * Keeps `NodeReferences` equal to what the watch cache holds of pods, volumes, attachments, slices and
 * certificate requests. The informers start with the first kubelet request: a server without nodes pays
 * nothing.
 */
import { BoundedCache, type Clock, type Log } from "@quorate/base";
import { objectIn, stringIn } from "@quorate/object";
import { IndexInformer, type ObjectStores, type StoredObject } from "@quorate/registry";
import { NodeReferences } from "./node-references.ts";
import { POD_REFERENCE_FIELDS, referencesOfPod } from "./pod-references.ts";
import { secretsOfVolume } from "./volume-secrets.ts";

const MIRROR = "kubernetes.io/config.mirror";

/** All of a pod that `targetsOf` reads and that can change. */
const POD_PATHS = [
  "spec",
  "metadata.annotations",
  "status.resourceClaimStatuses",
  "status.extendedResourceClaimStatus",
];

interface Part {
  readonly group: string;
  readonly resource: string;
  readonly set: (
    references: NodeReferences,
    key: string,
    object: StoredObject,
    previous?: StoredObject,
  ) => void;
  readonly remove?: (references: NodeReferences, key: string) => void;
}

function place(references: NodeReferences, key: string, object: StoredObject, pod?: StoredObject): void {
  const node = object.valueAt("spec.nodeName");
  // It may have replaced an object of its name while the watch was disconnected.
  if (typeof node !== "string" || node === "") references.removeSource(key);
  else references.setSource(key, node, pod);
}

/** An object that names its node, and refers to nothing else. */
function placed(group: string, resource: string): Part {
  return { group, resource, set: (references, key, object) => place(references, key, object) };
}

function targetsOf(stored: StoredObject): string[] {
  // Safety: nodes create mirror pods themselves, and must not gain permissions through them.
  if (stored.metadataValue("annotations")?.[MIRROR] !== undefined) return [];
  return referencesOfPod(stored.decodeSparsely(POD_REFERENCE_FIELDS)).map((reference) =>
    sharedTarget(reference.replace("/", () => `/${stored.namespace}/`)),
  );
}

/** Bound: the pods of a workload refer to the same objects, and share those keys while they are here. */
const sharedTargets = new BoundedCache<string, string>(32_768);
const SHARED_LENGTH_MAX = 256;

function sharedTarget(target: string): string {
  if (target.length > SHARED_LENGTH_MAX) return target;
  const known = sharedTargets.get(target);
  if (known === undefined) sharedTargets.set(target, target);
  return known ?? target;
}

const PARTS: readonly Part[] = [
  {
    group: "",
    resource: "pods",
    set: (references, key, pod, previous) => {
      if (previous !== undefined && references.isRead(key) && hasSameTargets(pod, previous)) return;
      place(references, key, pod, pod);
    },
  },
  {
    group: "",
    resource: "persistentvolumes",
    set: (references, key, stored) => {
      const volume = stored.decodeSparsely();
      const claim = objectIn(volume.spec, "claimRef");
      if (stringIn(claim, "name") === "") return references.removeVolume(key);
      const claimKey = `persistentvolumeclaims/${stringIn(claim, "namespace")}/${stringIn(claim, "name")}`;
      references.setVolume(
        key,
        claimKey,
        secretsOfVolume(volume).map((secret) => `secrets/${secret}`),
      );
    },
    remove: (references, key) => references.removeVolume(key),
  },
  placed("storage.k8s.io", "volumeattachments"),
  placed("resource.k8s.io", "resourceslices"),
  placed("certificates.k8s.io", "podcertificaterequests"),
];

/** Watches from the first request until `stop`. */
export class NodeReferenceInformer {
  readonly #references = new NodeReferences(targetsOf);
  readonly #stores: ObjectStores;
  readonly #clock: Clock;
  readonly #log: Log;
  #followers: readonly IndexInformer[] | undefined;
  #isReady = false;

  constructor(stores: ObjectStores, clock: Clock, log: Log) {
    this.#stores = stores;
    this.#clock = clock;
    this.#log = log;
  }

  /** Up to date with this process's cache; a promise only until the first sync. */
  references(): NodeReferences | Promise<NodeReferences> {
    this.#followers ??= PARTS.map((part) => this.#follow(part));
    if (!this.#isReady) return this.#load(this.#followers);
    for (const informer of this.#followers) informer.pull();
    return this.#references;
  }

  stop(): void {
    for (const informer of this.#followers ?? []) informer.stop();
  }

  async #load(followers: readonly IndexInformer[]): Promise<NodeReferences> {
    await Promise.all(followers.map((informer) => informer.untilCaughtUp()));
    this.#isReady = true;
    return this.#references;
  }

  #follow({ group, resource, set, remove }: Part): IndexInformer {
    const references = this.#references;
    return new IndexInformer(
      { store: this.#stores.store(group, resource), clock: this.#clock, log: this.#log },
      {
        keyPrefix: `${resource}/`,
        set: (key, object, previous) => set(references, key, object, previous),
        remove: (key) => (remove ?? removeSource)(references, key),
      },
    );
  }
}

function hasSameTargets(pod: StoredObject, previous: StoredObject): boolean {
  return POD_PATHS.every((path) => {
    const [now, before] = [pod.bytesAt(path), previous.bytesAt(path)];
    return now && before ? now.equals(before) : now === before;
  });
}

function removeSource(references: NodeReferences, key: string): void {
  references.removeSource(key);
}
