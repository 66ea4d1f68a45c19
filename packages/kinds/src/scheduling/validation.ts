/** Validation of PriorityClasses, Workloads and PodGroups. The latter two are mostly validated by tags. */
import { lookupTable } from "@quorate/base";
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { PriorityClass } from "@quorate/schema/api/scheduling/v1";
import type {
  CompositePodGroupTemplate,
  PodGroup,
  Workload,
  WorkloadSpec,
} from "@quorate/schema/api/scheduling/v1beta1";
import { type Gated, type StatusValidator, validateConditions } from "../generic/validation.ts";
import { validateFirstWorkload } from "./first-workload-validation.ts";

const PRIORITY_MAX = 1_000_000_000;
const SYSTEM_CLASSES: Readonly<Record<string, number>> = lookupTable({
  "system-cluster-critical": 2_000_000_000,
  "system-node-critical": 2_000_001_000,
});
/** Levels of templates, counting the pod groups at the bottom. */
const TEMPLATE_DEPTH_MAX = 4;

/** The prefix `system-` and the highest values are reserved for the two system classes. */
export function validatePriorityClass(priorityClass: PriorityClass): FieldError[] {
  const errors = new FieldErrors();
  if (priorityClass.metadata.name?.startsWith("system-")) {
    const reserved = "priority class names with 'system-' prefix are reserved for system use only";
    const why = systemClassMismatch(priorityClass);
    if (why !== undefined) errors.forbidden("metadata.name", `${reserved}. error: ${why}`);
  } else if (priorityClass.value > PRIORITY_MAX) {
    errors.forbidden("value", `maximum allowed value of a user defined priority is ${PRIORITY_MAX}`);
  }
  const { preemptionPolicy: policy } = priorityClass;
  const policies = ["PreemptLowerPriority", "Never"];
  if (policy === "") errors.required("preemptionPolicy");
  else if (policy && !policies.includes(policy)) errors.notSupported("preemptionPolicy", policy, policies);
  return errors.list;
}

function systemClassMismatch({
  metadata: { name = "" },
  value,
  globalDefault,
}: PriorityClass): string | undefined {
  const wanted = SYSTEM_CLASSES[name];
  if (wanted === undefined) return `${name} is not a known system priority class`;
  if (value !== wanted) return `value of ${name} PriorityClass must be ${wanted}`;
  return globalDefault ? `globalDefault of ${name} PriorityClass must be false` : undefined;
}

/** The value and the preemption policy are immutable. */
export function validatePriorityClassUpdate(
  next: PriorityClass,
  current: PriorityClass,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  if (gates.hasChange("MorePreciseErrors")) errors.immutable(next.value, current.value, "value");
  else if (next.value !== current.value) errors.forbidden("value", "may not be changed in an update.");
  errors.immutable(next.preemptionPolicy, current.preemptionPolicy, "preemptionPolicy");
  return errors.list;
}

/** A new pod group with a parent belongs to a workload. */
export function validatePodGroup({ spec }: PodGroup, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  errors.addAll(validateCompositePodGroup({ spec }, context));
  if (spec.parentCompositePodGroupName !== undefined && !spec.workloadRef) {
    errors.required("spec.workloadRef", "must be set when parentCompositePodGroupName is set");
  }
  return errors.list;
}

/** A pod group, a composite one, or a template of either. */
interface Scheduled {
  readonly schedulingPolicy: { readonly gang?: object };
  readonly disruptionMode?: { readonly all?: object } | null;
}

/** Only a gang can be disrupted as a whole. */
export function validateCompositePodGroup({ spec }: { spec: Scheduled }, { gates }: Gated): FieldError[] {
  return gates.hasChange("DisruptionModesValidated") ? disruptionErrors(spec, "spec") : [];
}

function disruptionErrors({ schedulingPolicy, disruptionMode }: Scheduled, field: string): FieldError[] {
  if (schedulingPolicy.gang || !disruptionMode?.all) return [];
  const detail = 'cannot have "all" disruption mode when scheduling policy is other than "gang"';
  return [{ type: "Invalid", field: `${field}.disruptionMode`, detail }];
}

/** The children of a gang are gangs, and those of a template that is disrupted as a whole are too. */
function validateChildModes(
  parent: Parent & Partial<Scheduled>,
  field: string,
  isNew: boolean,
  errors: FieldErrors,
): void {
  const reject = (at: string, what: string) => {
    const detail = `must have ${what} when parent compositePodGroupTemplate has ${what}`;
    errors.addAll([{ type: "Invalid", field: at, detail }]);
  };
  for (const key of ["compositePodGroupTemplates", "podGroupTemplates"] as const) {
    parent[key]?.forEach((child, index) => {
      const at = `${field}.${key}[${index}]`;
      if (parent.schedulingPolicy?.gang && !child.schedulingPolicy.gang) {
        reject(`${at}.schedulingPolicy`, '"gang" scheduling policy');
      }
      if (parent.disruptionMode?.all && !child.disruptionMode?.all) {
        reject(`${at}.disruptionMode`, '"all" disruption mode');
      }
      if (isNew) errors.addAll(disruptionErrors(child, at));
    });
  }
}

/** Validates the conditions, and that each claim status belongs to a claim of the spec. */
export const validatePodGroupStatus: StatusValidator<PodGroup> = ({ spec, status }, _current, { gates }) => {
  const errors = new FieldErrors(gates);
  validateConditions(status, "status", errors);
  const claims = new Set(spec.resourceClaims?.map(({ name }) => name));
  status.resourceClaimStatuses?.forEach(({ name }, index) => {
    const at = `status.resourceClaimStatuses[${index}].name`;
    if (!claims.has(name))
      errors.invalid(at, name, "must match the name of an entry in `spec.resourceClaims`");
  });
  return errors.list;
};

type Parent = WorkloadSpec | CompositePodGroupTemplate;

/** Calls `visit` for all composite templates below `parent`, each before its children. */
function eachComposite(
  parent: Parent,
  field: string,
  visit: (template: CompositePodGroupTemplate, field: string) => void,
): void {
  parent.compositePodGroupTemplates?.forEach((template, index) => {
    const at = `${field}.compositePodGroupTemplates[${index}]`;
    visit(template, at);
    eachComposite(template, at, visit);
  });
}

function isDeeperThan(template: CompositePodGroupTemplate, levels: number): boolean {
  return (
    levels === 0 || (template.compositePodGroupTemplates ?? []).some((one) => isDeeperThan(one, levels - 1))
  );
}

/** The tree of templates: unique names, a limited depth, one priority, and no composite without children. */
export function validateWorkload(
  workload: Workload,
  current: Workload | undefined,
  { gates }: Gated,
): FieldError[] {
  if (!gates.hasChange("PodGroupTemplates")) return validateFirstWorkload(workload, current);
  const { spec } = workload;
  const errors = new FieldErrors();
  const names = new Set<string>();
  // Duplicates within one list are reported by its tags.
  const validateNames = (parent: Parent, field: string) => {
    for (const key of ["podGroupTemplates", "compositePodGroupTemplates"] as const) {
      parent[key]?.forEach(({ name }, at) => {
        if (names.has(name)) errors.duplicate(`${field}.${key}[${at}].name`, name);
      });
      for (const { name } of parent[key] ?? []) names.add(name);
    }
  };
  validateNames(spec, "spec");
  eachComposite(spec, "spec", validateNames);
  const depthMax = TEMPLATE_DEPTH_MAX + Number(gates.hasChange("CompositePodGroupBeta"));
  spec.compositePodGroupTemplates?.forEach((template, index) => {
    if (!isDeeperThan(template, depthMax - 1)) return;
    const detail = `maximum template hierarchy depth is ${depthMax}`;
    errors.invalid(`spec.compositePodGroupTemplates[${index}]`, template.compositePodGroupTemplates, detail);
  });
  const checksModes = gates.hasChange("DisruptionModesValidated");
  validatePriorities(spec, checksModes && !current, errors);
  if (checksModes) {
    validateChildModes(spec, "spec", !current, errors);
    eachComposite(spec, "spec", (template, at) => validateChildModes(template, at, !current, errors));
  }
  eachComposite(spec, "spec", ({ name, podGroupTemplates, compositePodGroupTemplates }, at) => {
    if (podGroupTemplates || compositePodGroupTemplates) return;
    errors.invalid(at, name, "must have at least one child PodGroupTemplate or CompositePodGroupTemplate");
  });
  return errors.list;
}

function validatePriorities(spec: WorkloadSpec, withPreemption: boolean, errors: FieldErrors): void {
  const priorities = new Set<string>();
  const add = (one: Pick<CompositePodGroupTemplate, "priority" | "priorityClassName" | "preemptionPolicy">) =>
    priorities.add(
      `${one.priority} ${one.priorityClassName ?? ""} ${withPreemption && one.preemptionPolicy}`,
    );
  spec.podGroupTemplates?.forEach(add);
  if (priorities.size > 1) {
    errors.invalid("spec", null, "detected multiple priority configurations");
    return;
  }
  eachComposite(spec, "", (template) => {
    add(template);
    template.podGroupTemplates?.forEach(add);
  });
  const identical = "all priority and priorityClassName values must be identical";
  if (priorities.size > 1) errors.invalid("spec", null, `${identical}, detected multiple values`);
}
