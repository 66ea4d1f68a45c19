/**
 * persistentvolume-binder-controller, with a provisioner of volumes that exist only as objects: binds claims,
 * and releases or deletes their volumes afterwards.
 */
import { type Log, SystemClock, type Timer } from "@quorate/base";
import { type ApiClient, ApiError } from "@quorate/client";
import { fieldOf, type KubernetesObject, objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { EventWriter } from "../pods/event-writer.ts";
import { keyOf, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { requestOf, smallestFit } from "./volume-fit.ts";

/** What the binder watches. */
export interface VolumeCaches {
  readonly claims: ObjectCache;
  readonly volumes: ObjectCache;
  readonly classes: ObjectCache;
  readonly pods: ObjectCache;
}

const NAME = "persistentvolume-binder-controller";
const PROVISIONER = "node.quorate/simulated";
const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
const IS_DEFAULT = "storageclass.kubernetes.io/is-default-class";
const CLASSES = "/apis/storage.k8s.io/v1/storageclasses";
/** Of two default classes from the same second the first by name wins, so this one sorts late. */
const DEFAULT_CLASS = "virtual-disk";
/** Bound: volumes that appear within this time cause one pass over the unbound claims. */
const RETRY_ALL_MS = 50;

/** Creates the default StorageClass, unless the cluster has one. */
export async function ensureDefaultClass(api: ApiClient): Promise<void> {
  const classes = objectsIn(await api.call("GET", CLASSES), "items").map((one) => objectIn(one, "metadata"));
  const isTaken = classes.some(
    (one) =>
      stringIn(one, "name") === DEFAULT_CLASS ||
      stringIn(objectIn(one, "annotations"), IS_DEFAULT) === "true",
  );
  if (isTaken) return;
  const metadata = { name: DEFAULT_CLASS, annotations: { [IS_DEFAULT]: "true" } };
  await api.call("POST", CLASSES, {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata,
    provisioner: PROVISIONER,
  });
}

/** The names of the claims in a pod's volumes. */
export function claimNamesOf({ spec }: KubernetesObject): string[] {
  const names = objectsIn(spec, "volumes").map((one) =>
    stringIn(objectIn(one, "persistentVolumeClaim"), "claimName"),
  );
  return names.filter((name) => name !== "");
}

/** Whether a claim or a volume is bound. */
export function isBound({ status }: KubernetesObject): boolean {
  return stringIn(status, "phase") === "Bound";
}

/** Runs from construction until `stop`. */
export class VolumeBinder {
  readonly #api: ApiClient;
  readonly #caches: VolumeCaches;
  readonly #events: EventWriter;
  readonly #controllers: readonly OwnerController[];
  /** By `claimKeyOf`. */
  readonly #volumesOf: (claimKey: string) => KubernetesObject[];
  /** The versions of claims that have had their event. */
  readonly #reported = new WeakSet<KubernetesObject>();
  /** By the uid of the claim that is being synced: the uid of the free volume that it has chosen. */
  readonly #chosen = new Map<string, string>();
  #retryTimer: Timer | undefined;

  constructor(api: ApiClient, caches: VolumeCaches, log: Log) {
    const { claims, volumes, classes, pods } = caches;
    this.#api = api;
    this.#caches = caches;
    this.#volumesOf = volumes.indexBy(claimKeyOf);
    this.#events = new EventWriter(api, { component: NAME }, "PersistentVolumeClaim");
    const shared = { name: NAME, log, owned: [] };
    const ofClaims = new OwnerController({
      ...shared,
      kind: "PersistentVolumeClaim",
      owners: claims,
      sync: (claim) => this.#syncClaim(claim).finally(() => this.#chosen.delete(claim.metadata.uid!)),
    });
    const ofVolumes = new OwnerController({
      ...shared,
      kind: "PersistentVolume",
      owners: volumes,
      syncsDeleted: true,
      sync: (volume) => this.#syncVolume(volume),
    });
    this.#controllers = [ofClaims, ofVolumes];
    const retry = (keys: readonly string[]) => ofClaims.addAll(keys.flatMap((key) => claims.find(key) ?? []));
    const claimsByPhase = claims.indexBy((claim) => (isBound(claim) ? "bound" : "unbound"));
    const clock = new SystemClock();
    const retryAll = () => {
      this.#retryTimer ??= clock.setTimer(RETRY_ALL_MS, () => {
        this.#retryTimer = undefined;
        ofClaims.addAll(claimsByPhase("unbound"));
      });
    };
    volumes.onChange((volume) => {
      if (claimKeyOf(volume) === "") retryAll();
      else retry([claimKeyOf(volume)]);
    });
    classes.onChange(retryAll);
    pods.onChange((pod) => retry(claimNamesOf(pod).map((name) => `${pod.metadata.namespace}/${name}`)));
    claims.onChange((claim) => ofVolumes.addAll(this.#volumesOf(keyOf(claim))));
  }

  async stop(): Promise<void> {
    this.#retryTimer?.cancel();
    await Promise.all(this.#controllers.map((controller) => controller.stop()));
  }

  async #syncClaim(claim: KubernetesObject): Promise<undefined> {
    if (isBound(claim)) return;
    const { claims, volumes } = this.#caches;
    const volume = await this.#volumeFor(claim);
    if (volume === undefined) return;
    const { name, resourceVersion } = volume.metadata;
    // Safety: the precondition keeps two claims from taking one volume.
    await volumes.patch(volume, { metadata: { resourceVersion }, spec: { claimRef: referenceTo(claim) } });
    await volumes.patchStatus(volume, { phase: "Bound" });
    const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
    await claims.patch(claim, { metadata: { annotations }, spec: { volumeName: name } });
    const [accessModes, capacity] = [
      stringsIn(volume.spec, "accessModes"),
      objectIn(volume.spec, "capacity"),
    ];
    await claims.patchStatus(claim, { phase: "Bound", accessModes, capacity });
  }

  /** The volume reserved for the claim, else the smallest that fits, else a new one. */
  async #volumeFor(claim: KubernetesObject): Promise<KubernetesObject | undefined> {
    const { volumes, classes, pods } = this.#caches;
    const wanted = stringIn(claim.spec, "volumeName");
    const candidates = (claimKey: string) =>
      this.#volumesOf(claimKey).filter(({ metadata }) => wanted === "" || metadata.name === wanted);
    const reserved = candidates(keyOf(claim)).find((one) => isReservedFor(one, claim));
    if (reserved !== undefined) return reserved;
    const className = stringIn(claim.spec, "storageClassName");
    const storageClass = classes.find(`/${className}`);
    const isUsed = () =>
      pods
        .inNamespace(claim.metadata.namespace)
        .some((pod) => claimNamesOf(pod).includes(claim.metadata.name!));
    if (
      wanted === "" &&
      stringIn(storageClass, "volumeBindingMode") === "WaitForFirstConsumer" &&
      !isUsed()
    ) {
      return undefined;
    }
    const smallest = smallestFit(candidates(""), claim, new Set(this.#chosen.values()));
    if (smallest !== undefined) {
      this.#chosen.set(claim.metadata.uid!, smallest.metadata.uid!);
      return smallest;
    }
    if (wanted === "" && stringIn(storageClass, "provisioner") === PROVISIONER) {
      return volumes.create(provisioned(claim, stringIn(storageClass, "reclaimPolicy")));
    }
    // No change of a volume would requeue the claim if the other one gives up its choice.
    if (this.#chosen.size > 0 && smallestFit(candidates(""), claim, new Set()) !== undefined)
      throw new Error("other claims have chosen the volumes that fit");
    if (!this.#reported.has(claim)) {
      this.#reported.add(claim);
      const message =
        `no PersistentVolume of class "${className}" fits; simulated nodes create volumes ` +
        `only for a StorageClass with the provisioner ${PROVISIONER}`;
      this.#events.write(claim, "Warning", "FailedBinding", message);
    }
    return undefined;
  }

  async #syncVolume(volume: KubernetesObject): Promise<undefined> {
    const { claims, volumes } = this.#caches;
    const { metadata, spec, status } = volume;
    const reference = objectIn(spec, "claimRef");
    const uid = stringIn(reference, "uid");
    if (uid !== "" && (claims.findByUid(uid) || (await this.#claimUid(reference)) === uid)) return;
    const phase = uid === "" ? "Available" : "Released";
    if (stringIn(status, "phase") !== phase)
      await volumes.patchStatus(volume, { phase }, metadata.resourceVersion);
    if (phase === "Released" && isDisposable(volume)) await volumes.delete(volume);
  }

  /** Safety: read from the API server, because a claim may be missing from a cache that lags. */
  async #claimUid(reference: unknown): Promise<string | undefined> {
    const path = `/api/v1/namespaces/${stringIn(reference, "namespace")}/persistentvolumeclaims`;
    try {
      return (await this.#api.call("GET", `${path}/${stringIn(reference, "name")}`)).metadata.uid;
    } catch (error) {
      if (error instanceof ApiError && error.code === 404) return undefined;
      throw error;
    }
  }
}

/** Beside kube-controller-manager, which binds: only creates and deletes volumes, like a CSI driver. */
export function externalProvisioner(
  claims: ObjectCache,
  volumes: ObjectCache,
  classes: ObjectCache,
  log: Log,
): { stop(): Promise<void> } {
  const provision = async (claim: KubernetesObject): Promise<undefined> => {
    const { metadata, spec } = claim;
    const isRequested = metadata.annotations?.["volume.kubernetes.io/storage-provisioner"] === PROVISIONER;
    if (!isRequested || stringIn(spec, "volumeName") !== "" || volumes.find(`/pvc-${metadata.uid}`)) return;
    const storageClass = classes.find(`/${stringIn(spec, "storageClassName")}`);
    if (storageClass === undefined) throw new Error("its StorageClass is not known yet");
    await volumes.create(provisioned(claim, stringIn(storageClass, "reclaimPolicy")));
  };
  const reclaim = async (volume: KubernetesObject): Promise<undefined> => {
    if (stringIn(volume.status, "phase") === "Released" && isDisposable(volume)) await volumes.delete(volume);
  };
  const shared = { name: "volume-provisioner", log, owned: [] };
  const controllers = [
    new OwnerController({ ...shared, kind: "PersistentVolumeClaim", owners: claims, sync: provision }),
    new OwnerController({ ...shared, kind: "PersistentVolume", owners: volumes, sync: reclaim }),
  ];
  return { stop: async () => void (await Promise.all(controllers.map((one) => one.stop()))) };
}

/** Whether we provisioned the volume and are to delete it once it is released. */
function isDisposable({ metadata, spec }: KubernetesObject): boolean {
  const isOurs = metadata.annotations?.[PROVISIONED_BY] === PROVISIONER;
  return (
    isOurs && stringIn(spec, "persistentVolumeReclaimPolicy") === "Delete" && !metadata.deletionTimestamp
  );
}

function referenceTo({ metadata: { namespace, name, uid } }: KubernetesObject) {
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name, uid };
}

/** The `namespace/name` of a volume's claim; "" if it has none. */
function claimKeyOf({ spec }: KubernetesObject): string {
  const reference = fieldOf(spec, "claimRef");
  return reference === undefined ? "" : `${stringIn(reference, "namespace")}/${stringIn(reference, "name")}`;
}

/** For a volume that names the claim: not if it means a former claim of that name. */
function isReservedFor({ spec }: KubernetesObject, { metadata }: KubernetesObject): boolean {
  return ["", metadata.uid].includes(stringIn(objectIn(spec, "claimRef"), "uid"));
}

function provisioned(claim: KubernetesObject, persistentVolumeReclaimPolicy: string): KubernetesObject {
  const name = `pvc-${claim.metadata.uid}`;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, annotations: { [PROVISIONED_BY]: PROVISIONER } },
    spec: {
      accessModes: [...stringsIn(claim.spec, "accessModes")],
      storageClassName: stringIn(claim.spec, "storageClassName"),
      volumeMode: stringIn(claim.spec, "volumeMode"),
      capacity: { storage: requestOf(claim) },
      claimRef: referenceTo(claim),
      persistentVolumeReclaimPolicy,
      csi: { driver: "simulated.node.quorate", volumeHandle: name },
    },
  } as KubernetesObject;
}
