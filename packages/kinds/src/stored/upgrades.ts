/** Conversions to v1, in place, of the old versions whose fields or defaults differ from it. */
import type { JsonObject, JsonValue } from "@quorate/object";
import { fillNil, fillZero } from "@quorate/schema";
import { ROLLBACK_TO, TEMPLATE_GENERATION } from "../apps/legacy-annotations.ts";

const ZONE_LABEL = "topology.kubernetes.io/zone";
const HOSTNAME_LABEL = "kubernetes.io/hostname";
const EMPTY_SELECTOR_LABEL = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
const ZERO_SHARES_ANNOTATION = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";
const DEFAULT_SHARES = 30;
const INT32_MAX = 2 ** 31 - 1;

/** A backend names its Service in `service`, and `spec.backend` is `spec.defaultBackend`. */
export function upgradeIngress(ingress: JsonObject): void {
  const spec = structOf(ingress.spec);
  // Protobuf has both under one number.
  if (spec.backend) spec.defaultBackend = spec.backend;
  upgradeBackend(structOf(spec.defaultBackend));
  for (const rule of listOf(spec.rules)) {
    for (const path of listOf(structOf(rule.http).paths)) {
      fillNil(path, "pathType", "ImplementationSpecific");
      upgradeBackend(structOf(path.backend));
    }
  }
}

function upgradeBackend(backend: JsonObject): void {
  const { serviceName, servicePort } = backend;
  const isNamed = typeof servicePort === "string";
  if (!serviceName && !servicePort && !isNamed) return;
  const port: JsonObject = isNamed ? { name: servicePort } : { number: servicePort ?? 0 };
  backend.service = { name: serviceName ?? "", port };
}

/** `topology` is split into `zone` and `deprecatedTopology`, which does not repeat `nodeName`. */
export function upgradeEndpointSlice(slice: JsonObject): void {
  for (const endpoint of listOf(slice.endpoints)) {
    const { [ZONE_LABEL]: zone, ...rest } = structOf(endpoint.topology);
    if (zone !== undefined) endpoint.zone = zone;
    if (rest[HOSTNAME_LABEL] === endpoint.nodeName) delete rest[HOSTNAME_LABEL];
    endpoint.deprecatedTopology = rest;
  }
}

/** An empty selector matches no pod in v1beta1 and all pods in v1. Each has a label for the other meaning. */
export function upgradeDisruptionBudget(budget: JsonObject): void {
  const selector = structOf(structOf(budget.spec).selector);
  const expressions = listOf(selector.matchExpressions);
  const isEmpty = expressions.length === 0 && Object.keys(structOf(selector.matchLabels)).length === 0;
  selector.matchExpressions = isEmpty
    ? [{ key: EMPTY_SELECTOR_LABEL, operator: "Exists" }]
    : expressions.filter(({ key }) => key !== EMPTY_SELECTOR_LABEL);
}

/** Up to v1beta2 the shares are `assuredConcurrencyShares` (one protobuf number), and 0 means the default. */
export function upgradePriorityLevel(level: JsonObject): void {
  const limited = structOf(structOf(level.spec).limited);
  limited.nominalConcurrencyShares ||= limited.assuredConcurrencyShares || DEFAULT_SHARES;
}

/** In v1beta3, 0 shares mean the default unless an annotation says otherwise. */
export function upgradePriorityLevelV1beta3(level: JsonObject): void {
  const annotations = structOf(structOf(level.metadata).annotations);
  const limited = structOf(structOf(level.spec).limited);
  limited.nominalConcurrencyShares ||= ZERO_SHARES_ANNOTATION in annotations ? 0 : DEFAULT_SHARES;
  delete annotations[ZERO_SHARES_ANNOTATION];
}

/** Fills in the defaults of v1beta1 that v1 does not share. */
export function upgradeWebhooks(configuration: JsonObject): void {
  for (const webhook of listOf(configuration.webhooks)) {
    fillNil(webhook, "failurePolicy", "Ignore");
    fillNil(webhook, "matchPolicy", "Exact");
    fillNil(webhook, "sideEffects", "Unknown");
    fillNil(webhook, "timeoutSeconds", 30);
    if (listOf(webhook.admissionReviewVersions).length === 0) webhook.admissionReviewVersions = ["v1beta1"];
  }
}

/** In v1beta1 the selector and the labels of a workload default to its template's labels. */
export function upgradeReplicaSet(workload: JsonObject): void {
  const spec = ensureStruct(workload, "spec");
  const { labels } = structOf(structOf(spec.template).metadata);
  if (labels === undefined || labels === null) return;
  fillNil(spec, "selector", { matchLabels: labels });
  const metadata = ensureStruct(workload, "metadata");
  if (Object.keys(structOf(metadata.labels)).length === 0) metadata.labels = labels;
}

/** In v1beta1 the update strategy defaults to OnDelete. */
export function upgradeStatefulSet(workload: JsonObject): void {
  upgradeReplicaSet(workload);
  fillZero(ensureStruct(structOf(workload.spec), "updateStrategy"), "type", "OnDelete");
}

/** The defaults are those of a v1beta1 StatefulSet; `templateGeneration` is an annotation in v1. */
export function upgradeDaemonSet(daemonSet: JsonObject): void {
  upgradeStatefulSet(daemonSet);
  annotationsOf(daemonSet)[TEMPLATE_GENERATION] = String(structOf(daemonSet.spec).templateGeneration ?? 0);
}

/** A DaemonSet is always served with its template generation. */
export function upgradeDaemonSetV1beta2(daemonSet: JsonObject): void {
  fillNil(annotationsOf(daemonSet), TEMPLATE_GENERATION, "0");
}

/** `rollbackTo` is an annotation in v1. apps/v1beta1 keeps two old revisions by default. */
export function upgradeDeployment(deployment: JsonObject): void {
  upgradeReplicaSet(deployment);
  const spec = structOf(deployment.spec);
  fillNil(spec, "revisionHistoryLimit", 2);
  if (spec.rollbackTo)
    annotationsOf(deployment)[ROLLBACK_TO] = String(structOf(spec.rollbackTo).revision ?? 0);
  else delete annotationsOf(deployment)[ROLLBACK_TO];
}

/** By default extensions/v1beta1 replaces one pod at a time, keeps all revisions, and has no deadline. */
export function upgradeExtensionsDeployment(deployment: JsonObject): void {
  const spec = ensureStruct(deployment, "spec");
  fillNil(spec, "revisionHistoryLimit", INT32_MAX);
  fillNil(spec, "progressDeadlineSeconds", INT32_MAX);
  const strategy = ensureStruct(spec, "strategy");
  fillZero(strategy, "type", "RollingUpdate");
  if (strategy.type === "RollingUpdate" || strategy.rollingUpdate) {
    for (const bound of ["maxUnavailable", "maxSurge"])
      fillNil(ensureStruct(strategy, "rollingUpdate"), bound, 1);
  }
  upgradeDeployment(deployment);
}

/** A v1alpha1 subject has an `apiVersion` for its `apiGroup`, and the user `*` is everybody authenticated. */
export function upgradeBinding(binding: JsonObject): void {
  for (const subject of listOf(binding.subjects)) {
    if (subject.kind === "User" && subject.name === "*")
      Object.assign(subject, { kind: "Group", name: "system:authenticated" });
    // The defaults of v1 give the known kinds their group.
    if (["ServiceAccount", "User", "Group"].includes(String(subject.kind))) delete subject.apiGroup;
    else subject.apiGroup = /^([^/]*)\/[^/]*$/.exec(String(subject.apiVersion))?.[1] ?? "";
  }
}

/** v1alpha1 has the fields in a `spec`. */
export function upgradeRuntimeClass(runtimeClass: JsonObject): void {
  const { runtimeHandler = "", overhead = null, scheduling = null } = structOf(runtimeClass.spec);
  Object.assign(runtimeClass, { handler: runtimeHandler, overhead, scheduling });
}

function annotationsOf(object: JsonObject): JsonObject {
  return ensureStruct(ensureStruct(object, "metadata"), "annotations");
}

function ensureStruct(parent: JsonObject, name: string): JsonObject {
  const struct = structOf(parent[name]);
  parent[name] = struct;
  return struct;
}

/** An absent struct gives an empty one that is not part of the object, so it stays absent. */
function structOf(value: JsonValue | undefined): JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? value : {};
}

function listOf(value: JsonValue | undefined): JsonObject[] {
  return Array.isArray(value) ? (value as JsonObject[]) : [];
}
