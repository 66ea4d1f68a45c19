/** Validation of in-place pod resize: only CPU, memory and the size of memory-backed volumes may change. */
import { type FieldError, Quantity, semanticEqual } from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type { Container, Pod, PodSpec, ResourceRequirements } from "@quorate/schema/api/core/v1";
import { isMirror } from "../annotations.ts";
import { isSidecar } from "../containers.ts";
import { qosClassOf } from "../qos.ts";
import { uncoveredClaimResources } from "./claim-resources.ts";
import { type Gates, PodOptions } from "./options.ts";
import { validatePodFields } from "./pod.ts";
import { shownResources } from "./shown-values.ts";

const HALVES = ["requests", "limits"] as const;
const ONLY = "only cpu and memory resources are mutable";

/** Field errors of a write of `resize`. */
export function validateResize(next: Pod, current: Pod, { gates }: StrategyContext): FieldError[] {
  const errors = new FieldErrors(gates);
  const [spec, old] = [next.spec, current.spec];
  const hasPodLevel = HALVES.some((half) => spec.resources?.[half] || old.resources?.[half]);
  if (hasPodLevel && !gates.hasChange("PodLevelResizeValidated")) {
    errors.forbidden("[]", "pods with pod-level resources cannot be resized");
    return errors.list;
  }
  if (isMirror(current) || old.os?.name === "windows") {
    errors.forbidden("[]", `${isMirror(current) ? "static" : "windows"} pods cannot be resized`);
    return errors.list;
  }
  validatePodFields(next, errors, new PodOptions(gates, current));
  if (qosClassOf(spec, gates) !== (current.status.qosClass || qosClassOf(old, gates))) {
    errors.invalid(
      "spec",
      next.status.qosClass ?? "",
      "Pod QOS Class may not change as a result of resizing",
    );
  }
  const running = current.status.containerStatuses?.find(({ state }) => state.running);
  const isRelaxed = gates.hasChange("ResizeRelaxed");
  if (running && !running.resources && !isRelaxed)
    errors.forbidden("spec", "Pod running on node without support for resize");
  if (hasPodLevel) {
    if (!gates.isEnabled("InPlacePodLevelResourcesVerticalScaling")) {
      const why =
        "resize of pods with pod-level resources is forbidden when InPlacePodLevelResourcesVerticalScalingEnabled feature gate is disabled";
      errors.forbidden("[]", why);
      return errors.list;
    }
    validatePodLevel(next, old.resources, errors, gates);
  } else if (!semanticEqual(spec.resources, old.resources) && errors.list.length === 0)
    errors.forbidden("spec", ONLY);
  if (!validateOrder(spec, old, errors)) return errors.list;
  validateNewSizes(spec, old, errors, gates);
  if (errors.list.length > 0 && gates.hasChange("ResizeFixedFieldsLast")) return errors.list;
  validateFixedFields(spec, old, errors, gates);
  if (gates.isEnabled("InPlacePodVerticalScalingMemoryBackedVolumes")) validateVolumeSizes(spec, old, errors);
  return errors.list;
}

/** Whether the two differ in CPU and memory alone. */
function isSameButSize(next: ResourceRequirements, old: ResourceRequirements): boolean {
  const others = ({ cpu: _cpu, memory: _memory, ...rest }: Record<string, string> = {}) => rest;
  return (
    semanticEqual(next.claims, old.claims) &&
    HALVES.every((half) => semanticEqual(others(next[half]), others(old[half]), half))
  );
}

function validateRemoved(
  next: ResourceRequirements,
  old: ResourceRequirements,
  field: string,
  errors: FieldErrors,
  level = "",
): void {
  for (const half of HALVES) {
    const isRemoved = Object.keys(old[half] ?? {}).some((name) => !Object.hasOwn(next[half] ?? {}, name));
    if (isRemoved)
      errors.forbidden(`${field}.resources.${half}`, `${level}resource ${half} cannot be removed`);
  }
}

function validatePodLevel(pod: Pod, old: ResourceRequirements = {}, errors: FieldErrors, gates: Gates): void {
  const { resources } = pod.spec;
  if (resources === undefined) {
    errors.forbidden("spec.resources", "pod-level resources cannot be removed");
    return;
  }
  validateRemoved(resources, old, "spec", errors, "pod-level ");
  if (!isSameButSize(resources, old)) errors.forbidden("spec", `${ONLY} at pod-level`);
  const uncovered = gates.isEnabled("DRANodeAllocatableResources") ? uncoveredClaimResources(pod) : undefined;
  if (uncovered) errors.invalid("spec.resources", shownResources(resources), uncovered);
}

/** Returns whether the pod has the same containers in the same order. */
function validateOrder(spec: PodSpec, old: PodSpec, errors: FieldErrors): boolean {
  const before = errors.list.length;
  for (const list of ["containers", "initContainers"] as const) {
    const [now, former] = [spec[list] ?? [], old[list] ?? []];
    if (now.length !== former.length) {
      errors.forbidden(`spec.${list}`, `${list} may not be added or removed on resize`);
      continue;
    }
    now.forEach(({ name }, index) => {
      if (name === former[index]!.name) return;
      errors.forbidden(`spec.${list}[${index}].name`, `${list} may not be renamed or reordered on resize`);
    });
  }
  return errors.list.length === before;
}

function isFixed(initContainer: Container, gates: Gates): boolean {
  return !isSidecar(initContainer) && !gates.isEnabled("InPlacePodVerticalScalingInitContainers");
}

function validateNewSizes(spec: PodSpec, old: PodSpec, errors: FieldErrors, gates: Gates): void {
  for (const list of ["initContainers", "containers"] as const) {
    spec[list]?.forEach((container, index) => {
      if (list === "initContainers" && isFixed(container, gates)) return;
      validateRemoved(container.resources, old[list]![index]!.resources, `spec.${list}[${index}]`, errors);
    });
  }
}

function validateFixedFields(spec: PodSpec, old: PodSpec, errors: FieldErrors, gates: Gates): void {
  spec.containers?.forEach((container, index) => {
    if (!isOnlyResized(container, old.containers![index]!)) errors.forbidden("spec", ONLY);
  });
  spec.initContainers?.forEach((container, index) => {
    const at = `spec.initContainers[${index}]`;
    const former = old.initContainers![index]!;
    if (isFixed(container, gates)) {
      if (!semanticEqual(container, former))
        errors.forbidden("spec", "resources for non-sidecar init containers are immutable");
      return;
    }
    if (!isOnlyResized(container, former)) {
      errors.forbidden(at, "only cpu and memory resources for init or sidecar containers are mutable");
    }
    if (isSidecar(container) || semanticEqual(container, former)) return;
    for (const { restartPolicy } of container.resizePolicy ?? []) {
      if (restartPolicy !== "RestartContainer") continue;
      errors.forbidden(
        at,
        "non-sidecar init containers with a resize policy of RestartContainer cannot be resized",
      );
    }
  });
}

function isOnlyResized(next: Container, old: Container): boolean {
  return (
    isSameButSize(next.resources, old.resources) && semanticEqual({ ...next, resources: old.resources }, old)
  );
}

function validateVolumeSizes({ volumes = [] }: PodSpec, old: PodSpec, errors: FieldErrors): void {
  if (volumes.length !== (old.volumes?.length ?? 0)) {
    errors.forbidden("spec.volumes", "volumes may not be added or removed on resize");
    return;
  }
  volumes.forEach((volume, index) => {
    const at = `spec.volumes[${index}]`;
    const former = old.volumes![index]!;
    const { emptyDir } = volume;
    const unsized = {
      ...volume,
      emptyDir: emptyDir && { ...emptyDir, sizeLimit: former.emptyDir?.sizeLimit },
    };
    const size = Quantity.parse(emptyDir?.sizeLimit ?? "0");
    const before = Quantity.parse(former.emptyDir?.sizeLimit ?? "0");
    const sizeField = `${at}.emptyDir.sizeLimit`;
    if (volume.name !== former.name) {
      errors.forbidden(`${at}.name`, "volumes may not be renamed or reordered on resize");
    } else if (!semanticEqual(unsized, former)) {
      errors.forbidden(at, "only sizeLimit of memory-backed emptyDir volumes is mutable on resize");
    } else if ((size.sign === 0) !== (before.sign === 0) && !errors.gates.hasChange("ResizeRelaxed")) {
      errors.forbidden(sizeField, "adding or removing sizeLimit on an existing volume is not allowed");
    } else if (size.compare(before) !== 0 && emptyDir?.medium !== "Memory") {
      errors.forbidden(sizeField, "sizeLimit is only mutable for memory-backed emptyDir volumes");
    }
  });
}
