/**
 * PodSecurity: applies the Pod Security Standards that a namespace's labels select. `enforce` rejects a pod;
 * `audit` and `warn` admit and report it. Workloads are only reported: their pods are enforced when they are
 * created.
 */

import type { Clock } from "@quorate/base";
import { KUBERNETES } from "@quorate/base/kubernetes-version";
import type { Meter } from "@quorate/metrics";
import {
  internalError,
  invalidObject,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringMapIn,
  textOf,
} from "@quorate/object";
import { type ObjectLookup, perRevision } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { POD_TEMPLATES } from "../pods/pod-templates.ts";
import { NamespacePods } from "./namespace-pods.ts";
import { DEFAULT_POD_SECURITY, type PodSecurityConfiguration } from "./pod-security-configuration.ts";
import { PodSecurityMetrics } from "./pod-security-metrics.ts";
import { PodUnderCheck } from "./pod-under-check.ts";
import {
  compareLevels,
  isFullyPrivileged,
  isSameLevel,
  isSamePolicy,
  type LabelledPolicy,
  type LevelVersion,
  labelledModes,
  levelText,
  policyOfLabels,
} from "./security-policy.ts";
import { violationsOf } from "./security-standards.ts";

/** These subresources don't change a pod's spec. Safety: all others are evaluated, future ones too. */
const HARMLESS: ReadonlySet<string> = new Set([
  ...["exec", "attach", "binding", "eviction", "log", "portforward", "proxy", "status"],
]);
const ANNOTATION = "pod-security.kubernetes.io/";

/** Evaluates pods, their workloads, and the labels of namespaces. */
export class PodSecurity implements AdmissionPlugin {
  readonly name = "PodSecurity";
  readonly #objects: ObjectLookup;
  readonly #labelledPolicy = perRevision((namespace) =>
    policyOfLabels(stringMapIn(namespace.decode().metadata, "labels"), this.#configuration.defaults),
  );
  readonly #clock: Clock;
  readonly #configuration: PodSecurityConfiguration;
  readonly #metrics: PodSecurityMetrics;
  /** The minor version of the newest checks: what `latest` means. */
  readonly #newest: number;

  constructor(
    objects: ObjectLookup,
    clock: Clock,
    configuration: PodSecurityConfiguration = DEFAULT_POD_SECURITY,
    newest: number = KUBERNETES.minor,
  ) {
    this.#newest = newest;
    this.#metrics = new PodSecurityMetrics(newest);
    this.#objects = objects;
    this.#clock = clock;
    this.#configuration = configuration;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (operation !== "CREATE" && operation !== "UPDATE") return false;
    const key = `${resource.group}/${resource.resource}`;
    if (key === "/pods") return !HARMLESS.has(subresource);
    return subresource === "" && (key === "/namespaces" || POD_TEMPLATES[key] !== undefined);
  }

  measure(meter: Meter): void {
    this.#metrics.measure(meter);
  }

  validate(request: AdmissionRequest): Promise<void> {
    const { group, resource } = request.resource;
    if (group === "" && resource === "namespaces") return this.#evaluateNamespace(request);
    if (group === "" && resource === "pods") return this.#evaluatePod(request);
    return this.#evaluateWorkload(request, POD_TEMPLATES[`${group}/${resource}`]!);
  }

  async #evaluateNamespace(request: AdmissionRequest): Promise<void> {
    const { object, oldObject, operation } = request;
    const labels = stringMapIn(object!.metadata, "labels");
    const { policy, errors } = policyOfLabels(labels, this.#configuration.defaults);
    const before =
      oldObject && policyOfLabels(stringMapIn(oldObject.metadata, "labels"), this.#configuration.defaults);
    if (errors.length > 0 && !jsonEqual(errors, before?.errors ?? [])) {
      throw invalidObject(request.kind, request.name, errors);
    }
    if (
      operation === "UPDATE" &&
      before !== undefined &&
      !isTightened(policy.enforce, before.policy.enforce)
    ) {
      return;
    }
    if (this.#configuration.exemptions.namespaces.includes(request.name)) {
      if (isFullyPrivileged(policy) || isSamePolicy(policy, this.#configuration.defaults)) return;
      const requested = `the policy (${labelledModes(policy, labels)}) will be ignored`;
      request.warn(`namespace "${request.name}" is exempt from Pod Security, and ${requested}`);
      return;
    }
    if (operation === "CREATE") return;
    const { runtimeClasses } = this.#configuration.exemptions;
    const pods = new NamespacePods(policy.enforce, runtimeClasses, () => this.#clock.now(), this.#newest);
    const stored = await this.#objects.listStored("", "pods", request.name);
    for (const text of await pods.warnings(request.name, stored)) request.warn(text);
  }

  async #evaluatePod(request: AdmissionRequest): Promise<void> {
    if (this.#isExempt(request)) return;
    const requested = await this.#policyOf(request.namespace);
    if (requested === undefined) {
      this.#metrics.failed(request, true);
      throw internalError(`failed to lookup namespace "${request.namespace}"`);
    }
    if (requested.errors.length === 0 && isFullyPrivileged(requested.policy)) {
      this.#metrics.evaluated(request, "enforce", requested.policy.enforce, true);
      request.annotate?.(`${ANNOTATION}enforce-policy`, "privileged:latest");
      return;
    }
    const { object, oldObject, operation } = request;
    if (operation === "UPDATE" && oldObject && !hasOtherImages(object!, oldObject)) return;
    this.#evaluate(
      request,
      requested,
      object!.metadata as unknown as JsonObject,
      objectIn(object, "spec"),
      true,
    );
  }

  async #evaluateWorkload(request: AdmissionRequest, path: readonly string[]): Promise<void> {
    if (this.#isExempt(request)) return;
    const requested = await this.#policyOf(request.namespace);
    if (requested === undefined) return;
    const { warn, audit } = requested.policy;
    if (requested.errors.length === 0 && warn.level === "privileged" && audit.level === "privileged") return;
    const template = path.reduce<JsonObject>(objectIn, request.object as unknown as JsonObject);
    if (Object.keys(template).length === 0) return;
    this.#evaluate(request, requested, objectIn(template, "metadata"), objectIn(template, "spec"), false);
  }

  #evaluate(
    request: AdmissionRequest,
    { policy, errors }: LabelledPolicy,
    metadata: JsonObject,
    spec: JsonObject,
    isEnforced: boolean,
  ): void {
    const runtimeClass = stringIn(spec, "runtimeClassName");
    if (runtimeClass !== "" && this.#configuration.exemptions.runtimeClasses.includes(runtimeClass)) {
      this.#metrics.exempt(request);
      request.annotate?.(`${ANNOTATION}exempt`, "runtimeClass");
      return;
    }
    const pod = new PodUnderCheck(stringMapIn(metadata, "annotations"), spec);
    if (errors.length > 0) {
      this.#metrics.failed(request, false);
      const faults = errors.map(textOf).join(", ");
      const text = errors.length > 1 ? `[${faults}]` : faults;
      request.annotate?.(`${ANNOTATION}error`, `Failed to parse policy: ${text}`);
    }
    const audited = faultsOf(policy.audit, pod, this.#newest);
    if (audited !== "") {
      this.#metrics.evaluated(request, "audit", policy.audit, false);
      request.annotate?.(`${ANNOTATION}audit-violations`, `would violate ${audited}`);
    }
    if (isEnforced) {
      request.annotate?.(`${ANNOTATION}enforce-policy`, levelText(policy.enforce));
      const violated = faultsOf(policy.enforce, pod, this.#newest);
      this.#metrics.evaluated(request, "enforce", policy.enforce, violated === "");
      if (violated !== "") throw deny(request, `violates ${violated}`);
    }
    const warned = faultsOf(policy.warn, pod, this.#newest);
    if (warned === "") return;
    this.#metrics.evaluated(request, "warn", policy.warn, false);
    request.warn(`would violate ${warned}`);
  }

  #isExempt(request: AdmissionRequest): boolean {
    const { namespaces, usernames } = this.#configuration.exemptions;
    const isNamespace = namespaces.includes(request.namespace);
    if (!isNamespace && !usernames.includes(request.user.name)) return false;
    this.#metrics.exempt(request);
    request.annotate?.(`${ANNOTATION}exempt`, isNamespace ? "namespace" : "user");
    return true;
  }

  async #policyOf(name: string): Promise<LabelledPolicy | undefined> {
    const namespace = await this.#objects.find("", "namespaces", "", name);
    return namespace && this.#labelledPolicy(namespace);
  }
}

/** `PodSecurity "baseline:latest": privileged (…), …`; "" for a pod that meets the level. */
function faultsOf(requested: LevelVersion, pod: PodUnderCheck, newest: number): string {
  const violations = violationsOf(requested, pod, newest);
  if (violations.length === 0) return "";
  const texts = violations.map(({ reason, detail }) => (detail === "" ? reason : `${reason} (${detail})`));
  return `PodSecurity "${levelText(requested)}": ${texts.join(", ")}`;
}

/** Whether pods that were admitted before might now be rejected. */
function isTightened(next: LevelVersion, before: LevelVersion): boolean {
  if (isSameLevel(next, before) || next.level === "privileged") return false;
  return next.minor !== before.minor || compareLevels(next.level, before.level) > 0;
}

/** Whether an update runs anything that was not evaluated before: of a pod little else can change. */
function hasOtherImages(next: KubernetesObject, before: KubernetesObject): boolean {
  const imagesOf = (pod: KubernetesObject, list: string) =>
    objectsIn(pod.spec, list).map((container) => stringIn(container, "image"));
  if (
    ["containers", "initContainers"].some((list) => !jsonEqual(imagesOf(next, list), imagesOf(before, list)))
  ) {
    return true;
  }
  const ephemeral = new Map(
    objectsIn(before.spec, "ephemeralContainers").map((item) => [
      stringIn(item, "name"),
      stringIn(item, "image"),
    ]),
  );
  return objectsIn(next.spec, "ephemeralContainers").some(
    (item) => ephemeral.get(stringIn(item, "name")) !== stringIn(item, "image"),
  );
}
