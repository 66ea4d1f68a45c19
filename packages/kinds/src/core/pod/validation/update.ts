/** Validation of updates of a pod and of its ephemeral containers. */
import {
  type FieldError,
  goQuote,
  JsonSet,
  jsonEqual,
  ownField,
  rangeText,
  semanticEqual,
} from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type { NodeSelectorTerm, Pod, PodSpec, Toleration } from "@quorate/schema/api/core/v1";
import { REQUIRED } from "../affinity-terms.ts";
import { isMirror } from "../annotations.ts";
import { validateAnnotationUpdates } from "./annotations.ts";
import { PodOptions } from "./options.ts";
import { validatePodFields } from "./pod.ts";
import { INT32_MAX } from "./pod-spec.ts";
import { shownNodeTerm } from "./shown-values.ts";

const UPDATABLE = [
  "`spec.containers[*].image`",
  "`spec.initContainers[*].image`",
  "`spec.activeDeadlineSeconds`",
  "`spec.tolerations` (only additions to existing tolerations)",
  "`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)",
].join(",");

/** Images may change, the deadline may shrink, tolerations may be added and scheduling gates removed. */
export function validatePodUpdate(next: Pod, current: Pod, { gates }: StrategyContext): FieldError[] {
  const errors = new FieldErrors();
  const [spec, old] = [next.spec, current.spec];
  validatePodFields(next, errors, new PodOptions(gates, current));
  validateAnnotationUpdates(next, current, errors);
  if (!validateContainerCounts(spec, old, errors) || !validateDeadline(spec, old, errors)) return errors.list;
  if (!keepsTolerations(spec.tolerations, old.tolerations)) {
    errors.forbidden(
      "spec.tolerations",
      "existing toleration can not be modified except its tolerationSeconds",
    );
  }
  if (spec.schedulingGates) validateGateUpdates(spec, old, errors);
  if (jsonEqual(spec, old)) return errors.list;
  if (old.schedulingGates) validateNarrowing(spec, old, errors);
  const changed = differingFields(fixedPart(spec, old), fixedPart(old, old), "spec.");
  if (changed)
    errors.forbidden("spec", `pod updates may not change fields other than ${UPDATABLE}\n${changed}`);
  return errors.list;
}

/** Deviation: kube-apiserver's message ends with a diff of its internal types; ours names the fields. */
function differingFields<Part extends object>(next: Part, old: Part, prefix: string): string {
  const keys = Object.keys({ ...next, ...old }) as (keyof Part & string)[];
  const changed = keys.filter((key) => !semanticEqual(next[key], old[key], key)).sort();
  return changed.length === 0 ? "" : `changed: ${changed.map((key) => prefix + key).join(", ")}`;
}

/** A spec without what an update of a pod with the spec `old` may change. */
function fixedPart(spec: PodSpec, old: PodSpec): object {
  const fixed: Partial<Record<keyof PodSpec, unknown>> = { ...spec };
  for (const list of ["containers", "initContainers"] as const) {
    fixed[list] = spec[list]?.map((container) => ({ ...container, image: "" }));
  }
  for (const key of ["activeDeadlineSeconds", "tolerations", "schedulingGates"] as const)
    fixed[key] = undefined;
  const grace = old.terminationGracePeriodSeconds ?? 0;
  if (grace < 0 && spec.terminationGracePeriodSeconds === 1) fixed.terminationGracePeriodSeconds = grace;
  if (old.schedulingGates) {
    fixed.nodeSelector = undefined;
    // Compat: an `affinity` that is only added or removed empty is a change.
    if (!semanticEqual(spec.affinity?.nodeAffinity, old.affinity?.nodeAffinity)) {
      const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
      const nodeAffinity = old.affinity?.nodeAffinity;
      const isAbsent = !old.affinity && !podAffinity && !podAntiAffinity;
      fixed.affinity = isAbsent ? undefined : { nodeAffinity, podAffinity, podAntiAffinity };
    }
  }
  return fixed;
}

/** Returns whether the pod has as many containers as before. */
function validateContainerCounts(spec: PodSpec, old: PodSpec, errors: FieldErrors): boolean {
  const lists = ["containers", "initContainers"] as const;
  const changed = lists.find((list) => spec[list]?.length !== old[list]?.length);
  if (changed) errors.forbidden(`spec.${changed}`, "pod updates may not add or remove containers");
  return changed === undefined;
}

/** Returns whether validation continues. */
function validateDeadline(spec: PodSpec, old: PodSpec, errors: FieldErrors): boolean {
  const at = "spec.activeDeadlineSeconds";
  const [seconds, before] = [spec.activeDeadlineSeconds, old.activeDeadlineSeconds];
  if (seconds === undefined) {
    if (before !== undefined)
      errors.invalid(at, null, "must not update from a positive integer to nil value");
    return true;
  }
  if (seconds < 0 || seconds > INT32_MAX) errors.invalid(at, seconds, rangeText(0, INT32_MAX));
  else if (seconds > (before ?? seconds))
    errors.invalid(at, seconds, "must be less than or equal to previous value");
  else return true;
  return false;
}

function keepsTolerations(next: Toleration[] = [], old: Toleration[] = []): boolean {
  if (semanticEqual(next, old)) return true;
  const withoutSeconds = ({ tolerationSeconds: _, ...rest }: Toleration) => rest;
  const kept = new JsonSet(next.map(withoutSeconds));
  return old.every((toleration) => kept.has(withoutSeconds(toleration)));
}

function validateGateUpdates(spec: PodSpec, old: PodSpec, errors: FieldErrors): void {
  const added = new Map(spec.schedulingGates?.map(({ name }, index) => [name, index]));
  for (const { name } of old.schedulingGates ?? []) added.delete(name);
  for (const [name, index] of added) {
    const why = `only deletion is allowed, but found new scheduling gate '${name}'`;
    errors.forbidden(`spec.schedulingGates[${index}].name`, why);
  }
}

/** While a pod has scheduling gates, the nodes that it may run on can be narrowed, but not widened. */
function validateNarrowing(spec: PodSpec, old: PodSpec, errors: FieldErrors): void {
  if (
    Object.entries(old.nodeSelector ?? {}).some(([key, value]) => ownField(spec.nodeSelector, key) !== value)
  ) {
    const why = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
    errors.invalid("spec.nodeSelector", spec.nodeSelector ?? null, why);
  }
  const at = `spec.affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms`;
  const terms = spec.affinity?.nodeAffinity?.[REQUIRED]?.nodeSelectorTerms;
  const before = old.affinity?.nodeAffinity?.[REQUIRED]?.nodeSelectorTerms;
  if (!before?.length) return;
  if (terms?.length !== before.length) {
    const why = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
    errors.invalid(at, terms?.map(shownNodeTerm) ?? null, why);
    return;
  }
  terms.forEach((term, index) => {
    if (isNarrower(term, before[index]!)) return;
    errors.invalid(
      `${at}[${index}]`,
      shownNodeTerm(term),
      "only additions are allowed (no mutations or deletions)",
    );
  });
}

/** An empty term matches no node, so it must stay empty. */
function isNarrower(term: NodeSelectorTerm, old: NodeSelectorTerm): boolean {
  if (!old.matchExpressions && !old.matchFields) return !term.matchExpressions && !term.matchFields;
  return (["matchExpressions", "matchFields"] as const).every((list) =>
    semanticEqual(term[list]?.slice(0, old[list]?.length ?? 0), old[list]),
  );
}

/** Ephemeral containers are only ever added. */
export function validateEphemeralUpdate(next: Pod, current: Pod, { gates }: StrategyContext): FieldError[] {
  const errors = new FieldErrors();
  if (isMirror(current)) {
    errors.forbidden("[]", "static pods do not support ephemeral containers");
    return errors.list;
  }
  validatePodFields(next, errors, new PodOptions(gates, current));
  validateAnnotationUpdates(next, current, errors);
  const containers = new Map(next.spec.ephemeralContainers?.map((container) => [container.name, container]));
  for (const old of current.spec.ephemeralContainers ?? []) {
    const container = containers.get(old.name);
    const what = container ? `changed\n${differingFields(container, old, "")}` : "removed\n";
    if (semanticEqual(container, old)) continue;
    errors.forbidden(
      "spec.ephemeralContainers",
      `existing ephemeral containers ${goQuote(old.name)} may not be ${what}`,
    );
  }
  return errors.list;
}
