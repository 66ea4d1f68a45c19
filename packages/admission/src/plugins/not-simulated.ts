/**
 * NotSimulated, for clusters with simulated nodes and their controllers: warns about kinds and fields on
 * which nothing acts there. It rejects nothing, and is silent while kube-controller-manager holds its Lease.
 */
import type { Clock } from "@quorate/base";
import {
  addToGroup,
  envReferences,
  fieldOf,
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  volumeReferences,
} from "@quorate/object";
import { ObjectLookup, type ObjectStores } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";
import { isControllerManagerRunning } from "../controller-manager-lease.ts";

/** A row of the table in docs/nodes.md. */
export interface Gap {
  readonly subject: string;
  readonly effect: string;
  /** Plural names of built-in resources. */
  readonly resources: readonly string[];
  readonly applies: (object: KubernetesObject) => boolean;
}

const POD_OWNERS = [
  ...["pods", "replicationcontrollers", "replicasets", "deployments", "statefulsets", "daemonsets"],
  ...["jobs", "cronjobs"],
];
const BUILT_IN_GROUP = /^[a-z]*$|^[a-z]+\.k8s\.io$/;

function jobSpecOf({ spec = {} }: KubernetesObject): JsonObject {
  return hasField(spec, "jobTemplate")
    ? objectIn(objectIn(spec, "jobTemplate"), "spec")
    : (spec as JsonObject);
}

function podSpecOf(object: KubernetesObject): JsonObject {
  const spec = jobSpecOf(object);
  return hasField(spec, "template") ? objectIn(objectIn(spec, "template"), "spec") : spec;
}

/** By a Secret's name, the keys that each reference to it needs. */
type Secrets = ReadonlyMap<string, (readonly string[])[]>;
const NO_SECRETS: Secrets = new Map();

function secretsOf(object: KubernetesObject): Secrets {
  const spec = podSpecOf(object);
  const containers = [...objectsIn(spec, "initContainers"), ...objectsIn(spec, "containers")];
  const secrets = new Map<string, (readonly string[])[]>();
  for (const { kind, name, keys } of [...volumeReferences(spec), ...containers.flatMap(envReferences)]) {
    // The names go into a command line, and no Secret can have a name or key with other characters.
    const isPossible = [name, ...keys].every((word) => /^[\w.-]+$/.test(word));
    if (kind === "Secret" && isPossible) addToGroup(secrets, name, keys);
  }
  return secrets;
}

function gap(subject: string, effect: string, resources: string, applies: Gap["applies"] = () => true): Gap {
  return { subject, effect, resources: resources.split(" "), applies };
}

function podGap(subject: string, effect: string, applies: (spec: JsonObject) => boolean): Gap {
  return { subject, effect, resources: POD_OWNERS, applies: (object) => applies(podSpecOf(object)) };
}

function jobGap(field: string, effect: string, applies = (spec: JsonObject) => hasField(spec, field)): Gap {
  return gap(`${field} of a Job`, effect, "jobs cronjobs", (object) => applies(jobSpecOf(object)));
}

/** Everything that the simulated nodes and their controllers leave out. */
export const NOT_SIMULATED: readonly Gap[] = [
  gap(
    "HorizontalPodAutoscaler",
    "there are no metrics, so replicas are only kept between minReplicas and maxReplicas",
    "horizontalpodautoscalers",
  ),
  gap("Ingress", "it gets no address and routes no traffic", "ingresses"),
  gap("NetworkPolicy", "it is not enforced", "networkpolicies"),
  gap("loadBalancerClass of a Service", "the Service gets no address", "services", ({ spec }) =>
    hasField(spec, "loadBalancerClass"),
  ),
  gap(
    "Endpoints written by hand",
    "they are not mirrored to EndpointSlices",
    "endpoints",
    (object) =>
      hasField(object, "subsets") && !object.metadata.labels?.["endpoints.kubernetes.io/managed-by"],
  ),
  gap(
    "a webhook behind a Service",
    "simulated pods do not serve it, so calls to it fail",
    "mutatingwebhookconfigurations validatingwebhookconfigurations customresourcedefinitions",
    (object) =>
      [...objectsIn(object, "webhooks"), objectIn(objectIn(object.spec, "conversion"), "webhook")].some(
        (one) => hasField(objectIn(one, "clientConfig"), "service"),
      ),
  ),
  gap(
    "an APIService behind a Service",
    "simulated pods do not serve it, so its API is unavailable",
    "apiservices",
    ({ spec }) => hasField(spec, "service"),
  ),
  gap(
    "a certificate request",
    "nothing approves or signs it",
    "certificatesigningrequests podcertificaterequests",
  ),
  gap(
    "dynamic resource allocation",
    "no claim is created from a template, and no device is allocated",
    "resourceclaims resourceclaimtemplates deviceclasses resourceslices devicetaintrules",
  ),
  gap(
    "CSI",
    "no driver runs, so no volume is attached or modified",
    "csidrivers csistoragecapacities volumeattachments volumeattributesclasses",
  ),
  gap(
    "a StorageClass of another provisioner",
    "only node.quorate/simulated provisions volumes",
    "storageclasses",
    (object) =>
      !["node.quorate/simulated", "kubernetes.io/no-provisioner"].includes(stringIn(object, "provisioner")),
  ),
  gap("allowVolumeExpansion of a StorageClass", "no volume grows", "storageclasses", (object) =>
    Boolean(fieldOf(object, "allowVolumeExpansion")),
  ),
  gap("nodeAffinity of a PersistentVolume", "the scheduler ignores it", "persistentvolumes", ({ spec }) =>
    hasField(spec, "nodeAffinity"),
  ),
  gap("StorageVersionMigration", "nothing is migrated", "storageversionmigrations"),
  gap("gang scheduling", "pods are scheduled one by one", "workloads podgroups"),
  gap(
    "preemption by a PriorityClass",
    "no pod is preempted",
    "priorityclasses",
    (object) => stringIn(object, "preemptionPolicy") !== "Never",
  ),
  gap("a NoExecute taint", "running pods are not evicted", "nodes", ({ spec }) =>
    objectsIn(spec, "taints").some((one) => one["effect"] === "NoExecute"),
  ),
  podGap("topologySpreadConstraints with DoNotSchedule", "the scheduler ignores them", (spec) =>
    objectsIn(spec, "topologySpreadConstraints").some((one) => one["whenUnsatisfiable"] === "DoNotSchedule"),
  ),
  podGap(
    "another schedulerName",
    "the pod stays Pending unless you run that scheduler",
    (spec) => !["", "default-scheduler"].includes(stringIn(spec, "schedulerName")),
  ),
  podGap("activeDeadlineSeconds of a pod", "the pod is not stopped", (spec) =>
    hasField(spec, "activeDeadlineSeconds"),
  ),
  podGap("resourceClaims of a pod", "the pod starts without devices", (spec) =>
    hasField(spec, "resourceClaims"),
  ),
  podGap("a generic ephemeral volume", "no claim is created", (spec) =>
    objectsIn(spec, "volumes").some((one) => hasField(one, "ephemeral")),
  ),
  podGap("restartPolicy of a container that is no sidecar", "the pod's restartPolicy applies", (spec) =>
    objectsIn(spec, "containers").some((one) => hasField(one, "restartPolicy")),
  ),
  jobGap("successPolicy", "it is ignored"),
  jobGap("backoffLimitPerIndex", "it is ignored, and FailIndex acts like Count"),
  jobGap(
    "podReplacementPolicy Failed",
    "a terminating pod is replaced at once",
    (spec) => spec["podReplacementPolicy"] === "Failed" && !hasField(spec, "podFailurePolicy"),
  ),
  gap(
    "a Job that is a Helm pre-install hook",
    "its image does not run, so create any Secret that it would create yourself",
    "jobs",
    ({ metadata }) => metadata.annotations?.["helm.sh/hook"]?.includes("pre-install") ?? false,
  ),
  gap("persistentVolumeClaimRetentionPolicy Delete", "the claims are retained", "statefulsets", ({ spec }) =>
    Object.values(objectIn(spec, "persistentVolumeClaimRetentionPolicy")).includes("Delete"),
  ),
  gap("maxUnavailable of a StatefulSet", "pods are updated one by one", "statefulsets", ({ spec }) => {
    return (objectIn(objectIn(spec, "updateStrategy"), "rollingUpdate")["maxUnavailable"] ?? 1) !== 1;
  }),
  gap("maxSurge of a DaemonSet", "a node's old pod is deleted first", "daemonsets", ({ spec }) => {
    const surge = objectIn(objectIn(spec, "updateStrategy"), "rollingUpdate")["maxSurge"];
    return Number.parseInt(String(surge), 10) > 0;
  }),
];

/** Warns when an object is created with a gap, or an update adds one. */
export class NotSimulated implements AdmissionPlugin {
  readonly name = "NotSimulated";
  readonly #stores: ObjectStores;
  readonly #clock: Clock;

  constructor(stores: ObjectStores, clock: Clock) {
    this.#stores = stores;
    this.#clock = clock;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    const isWrite = (operation === "CREATE" || operation === "UPDATE") && subresource === "";
    const isListed = NOT_SIMULATED.some(({ resources }) => resources.includes(resource.resource));
    return isWrite && isListed && BUILT_IN_GROUP.test(resource.group);
  }

  validate(request: AdmissionRequest): void | Promise<void> {
    const { resource, object, oldObject } = request;
    const gaps = NOT_SIMULATED.filter(
      ({ resources, applies }) =>
        resources.includes(resource.resource) && applies(object!) && !(oldObject && applies(oldObject)),
    );
    // Helm creates a chart's Secrets before its workloads, so one that is missing now is not in the chart.
    const isOfChart = object!.metadata.annotations?.["meta.helm.sh/release-name"] !== undefined;
    const secrets = isOfChart && POD_OWNERS.includes(resource.resource) ? secretsOf(object!) : NO_SECRETS;
    if (gaps.length > 0 || secrets.size > 0) return this.#warn(request, gaps, secrets);
  }

  async #warn(request: AdmissionRequest, gaps: readonly Gap[], secrets: Secrets): Promise<void> {
    if (await isControllerManagerRunning(this.#stores, this.#clock)) return;
    for (const { subject, effect } of gaps) request.warn(`not simulated: ${subject}: ${effect}`);
    const objects = new ObjectLookup(this.#stores);
    const { namespace = "", name: owner } = request.object!.metadata;
    for (const [name, keys] of secrets) {
      if ((await objects.find("", "secrets", namespace, name)) !== undefined) continue;
      const literals = [...new Set(keys.flat())].map((key) => ` --from-literal=${key}=x`).join("");
      request.warn(
        `not simulated: no image runs that could create the Secret ${name}, for which the pods of ${owner} ` +
          `wait. Run: kubectl -n ${namespace} create secret generic ${name}${literals}`,
      );
    }
  }
}
