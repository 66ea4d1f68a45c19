/** What undo must know of built-in kinds: what to leave out, in which order to write, and what to reset. */
import {
  cloneJson,
  fieldOf,
  type JsonObject,
  type KubernetesObject,
  type OwnerReference,
  objectIn,
  objectJson,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { type Item, resourceName } from "./undo-api.ts";

/** The resource name of CRDs. */
export const CRDS = "customresourcedefinitions.apiextensions.k8s.io";
/** Records of the moment, which their writers renew. */
export const TRANSIENT: ReadonlySet<string> = new Set([
  ...["events", "events.events.k8s.io", "leases.coordination.k8s.io", "ipaddresses.networking.k8s.io"],
  ...["podcertificaterequests.certificates.k8s.io", "volumeattachments.storage.k8s.io"],
]);
/** The reason to skip an object that comes back by itself. */
export const RENEWED = "their controllers create new ones";
/** What others need comes first; what could reject or delay the other writes comes last. */
const FIRST = [
  ...[CRDS, "namespaces", "priorityclasses", "runtimeclasses", "storageclasses", "persistentvolumes"],
  ...["serviceaccounts", "clusterroles", "roles", "clusterrolebindings", "rolebindings", "secrets"],
  ...["configmaps", "limitranges", "networkpolicies", "persistentvolumeclaims", "services"],
];
const LAST = /^(resourcequotas|apiservices|\w+webhookconfigurations|\w+admissionpolicybindings)$/;
const SERVER_FIELDS = [
  ...["uid", "resourceVersion", "creationTimestamp", "generation", "selfLink", "managedFields"],
  ...["deletionTimestamp", "deletionGracePeriodSeconds"],
];
const TOKEN_TYPE = "kubernetes.io/service-account-token";
/** Written by controllers: a rollout's number, a claim's binding, the account of a token. */
const ASSIGNED_ANNOTATIONS = [
  ...["deployment.kubernetes.io/revision", "kubernetes.io/service-account.uid"],
  ...["pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller"],
  "volume.kubernetes.io/selected-node",
];
const BINDING_ANNOTATIONS = /^(pv\.kubernetes\.io\/(bind-completed|bound-by-controller))$/;

/** The position of a resource in the order of writes. */
export function rankOf({ resource }: Item): number {
  const rank = FIRST.indexOf(resourceName(resource) === CRDS ? CRDS : resource.plural);
  return rank >= 0 ? rank : FIRST.length + Number(LAST.test(resource.plural));
}

/**
 * Safety: a controller that misses its claim or Secret creates an empty claim or another password. So these
 * move ahead of their owners, to the end of what workloads need; their owner references are set afterwards.
 */
export function withDataFirst<Step extends Item>(steps: readonly Step[]): Step[] {
  const namespace = steps.findLastIndex(({ resource }) => resourceName(resource) === "namespaces");
  const owner = steps.findIndex((step, at) => at > namespace && rankOf(step) >= FIRST.length);
  if (owner < 0) return [...steps];
  // Compat: a token Secret that precedes its service account is deleted.
  const holdsData = ({ resource, object }: Item) =>
    /^(secrets|persistentvolumeclaims)$/.test(resourceName(resource)) &&
    fieldOf(object, "type") !== TOKEN_TYPE;
  const rest = steps.slice(owner);
  return [...steps.slice(0, owner), ...rest.filter(holdsData), ...rest.filter((step) => !holdsData(step))];
}

/** The reference to the object's controller. */
export function controllerOf({ metadata }: KubernetesObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

function isFinished({ status }: KubernetesObject): boolean {
  const isEnd = (one: JsonObject) => one.status === "True" && /^(Complete|Failed)$/.test(String(one.type));
  return (
    /^(Succeeded|Failed)$/.test(stringIn(status, "phase")) || objectsIn(status, "conditions").some(isEnd)
  );
}

/** Why an object is not written; undefined if it is. Restoring these would duplicate or repeat work. */
export function reasonToSkip({ resource, object }: Item): string | undefined {
  const { name, labels = {}, annotations = {}, deletionTimestamp } = object.metadata;
  const isManaged = /^(v1|apps\/v1|batch\/v1)$/.test(controllerOf(object)?.apiVersion ?? "");
  if (deletionTimestamp) return "they were already being deleted";
  switch (resourceName(resource)) {
    case "pods":
      if (isManaged || "kubernetes.io/config.mirror" in annotations) return RENEWED;
      return isFinished(object) ? "they had finished, and would run again" : undefined;
    case "jobs.batch":
    case "endpointslices.discovery.k8s.io":
    case "resourceclaims.resource.k8s.io":
      return isManaged ? RENEWED : undefined;
    case "endpoints":
      return "endpoints.kubernetes.io/managed-by" in labels ? RENEWED : undefined;
    case "configmaps":
      return name === "kube-root-ca.crt" ? RENEWED : undefined;
    default:
      return undefined;
  }
}

/** A copy without the fields that the server sets. */
function withoutServerFields(past: KubernetesObject): KubernetesObject {
  const object = cloneJson(past as unknown as JsonObject);
  for (const field of SERVER_FIELDS) delete objectIn(object, "metadata")[field];
  return object as unknown as KubernetesObject;
}

/** Compat: a Pod's creation merges label keys into their selectors, and rejects a key given twice. */
function unmergeLabelKeys(spec: JsonObject, labels: Readonly<Record<string, string>>): void {
  const terms = ["podAffinity", "podAntiAffinity"].flatMap((name) => {
    const affinity = objectIn(objectIn(spec, "affinity"), name);
    const preferred = objectsIn(affinity, "preferredDuringSchedulingIgnoredDuringExecution");
    const required = objectsIn(affinity, "requiredDuringSchedulingIgnoredDuringExecution");
    return [...required, ...preferred.map((one) => objectIn(one, "podAffinityTerm"))];
  });
  for (const term of [...terms, ...objectsIn(spec, "topologySpreadConstraints")]) {
    const selector = objectIn(term, "labelSelector");
    const expressions = [...objectsIn(selector, "matchExpressions")];
    for (const [field, operator] of Object.entries({ matchLabelKeys: "In", mismatchLabelKeys: "NotIn" })) {
      for (const key of stringsIn(term, field).filter((one) => Object.hasOwn(labels, one))) {
        const at = expressions.findLastIndex((one) => one.key === key && one.operator === operator);
        if (at >= 0) expressions.splice(at, 1);
      }
    }
    if (selector.matchExpressions) selector.matchExpressions = expressions;
  }
}

/** The object to create in place of a deleted one; `notes` receives what will differ. */
export function recreated(item: Item, notes: string[]): KubernetesObject {
  const object = withoutServerFields(item.object);
  const spec = objectIn(object, "spec");
  const { labels = {}, annotations = {} } = object.metadata;
  switch (resourceName(item.resource)) {
    case "jobs.batch":
      if (spec.manualSelector !== true) {
        delete spec.selector;
        for (const set of [labels, objectIn(objectIn(objectIn(spec, "template"), "metadata"), "labels")]) {
          delete set["controller-uid"];
          delete set["batch.kubernetes.io/controller-uid"];
        }
      }
      if (isFinished(item.object)) spec.suspend = true;
      notes.push(isFinished(item.object) ? "suspended, since it had finished" : "starts from the beginning");
      break;
    case "pods":
      delete spec.ephemeralContainers;
      unmergeLabelKeys(spec, labels);
      if (!objectJson(item.object.metadata.managedFields ?? []).includes('"f:nodeName"'))
        delete spec.nodeName;
      break;
    case "secrets":
      if (fieldOf(object, "type") !== TOKEN_TYPE) break;
      delete annotations["kubernetes.io/service-account.uid"];
      delete objectIn(object, "data").token;
      notes.push("gets a new token");
      break;
    case "serviceaccounts":
      notes.push("its earlier tokens stay invalid");
      break;
    case "persistentvolumeclaims":
      for (const key of Object.keys(annotations)) if (BINDING_ANNOTATIONS.test(key)) delete annotations[key];
      break;
    case "persistentvolumes":
      // Safety: a reference to a claim's old uid would release the volume, and perhaps delete its data.
      delete objectIn(spec, "claimRef").uid;
      delete objectIn(spec, "claimRef").resourceVersion;
      if (spec.persistentVolumeReclaimPolicy === "Delete") notes.push("its contents may be deleted");
      break;
    case "services":
      if (spec.type === "LoadBalancer") notes.push("its load balancer may get another address");
      break;
  }
  return object;
}

/** Drops the cluster IPs or node ports that a rejection names. Returns what it dropped, if anything. */
export function dropTakenAddresses({ resource, object }: Item, rejection: string): string | undefined {
  if (resourceName(resource) !== "services") return undefined;
  const spec = objectIn(object, "spec");
  if (/spec\.clusterIP/.test(rejection) && spec.clusterIP) {
    delete spec.clusterIP;
    delete spec.clusterIPs;
    return "gets a new cluster IP: its own is taken";
  }
  const ports = objectsIn(spec, "ports").filter((port) => port.nodePort);
  if (!/nodePort/i.test(rejection) || (ports.length === 0 && !spec.healthCheckNodePort)) return undefined;
  for (const port of ports) delete port.nodePort;
  delete spec.healthCheckNodePort;
  return "gets new node ports: one of its own is taken";
}

/** The past state as an update of the current one, which keeps what the server and controllers assigned. */
export function reverted(item: Item, current: KubernetesObject): KubernetesObject {
  const isSameObject = item.object.metadata.uid === current.metadata.uid;
  const object = isSameObject ? withoutServerFields(item.object) : recreated(item, []);
  const copy = (to: unknown, from: unknown, part: string, ...fields: string[]) => {
    for (const field of fields) {
      const value = objectIn(from, part)[field];
      if (value === undefined) delete objectIn(to, part)[field];
      else (to as JsonObject)[part] = { ...objectIn(to, part), [field]: value };
    }
  };
  copy(object, current, "metadata", ...SERVER_FIELDS, "finalizers", "ownerReferences");
  copy(object.metadata, current.metadata, "annotations", ...ASSIGNED_ANNOTATIONS);
  // The server stores no empty map, so one would differ from the current object forever.
  if (Object.keys(object.metadata.annotations ?? {}).length === 0) delete object.metadata.annotations;
  const name = resourceName(item.resource);
  if (name === "secrets" && !isSameObject && fieldOf(current, "type") === TOKEN_TYPE) {
    copy(object, current, "data", "token");
  }
  if (name === "services" && !isSameObject) copy(object, current, "spec", "clusterIP", "clusterIPs");
  // These can't change, or are assigned after creation.
  const isFixed = /^(pods|persistentvolumeclaims|persistentvolumes)$/.test(name);
  if (isFixed || (name === "jobs.batch" && !isSameObject)) object.spec = current.spec;
  object.status = current.status;
  return object;
}
