/**
 * Validation of resource names and amounts: requests and limits of containers and pods, quotas, ranges,
 * capacities.
 */
import { checkQualifiedName, ownField, Quantity } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { PodSpec, ResourceClaim, ResourceRequirements } from "@quorate/schema/api/core/v1";
import { someContainer } from "../containers.ts";
import { containerResources, HUGE_PAGES, isHugePages, isPodLevel, resourcesIn } from "../resource-lists.ts";
import type { PodOptions } from "./options.ts";

const CONTAINER = ["cpu", "memory", "ephemeral-storage"];
const WHOLE: ReadonlySet<string> = new Set([
  ...["pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps"],
  ...["persistentvolumeclaims", "services.nodeports", "services.loadbalancers"],
]);
const STANDARD: ReadonlySet<string> = new Set([
  ...CONTAINER.flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
  ...WHOLE,
  ...["storage", "requests.storage"],
]);

/** Names without a slash, and those of kubernetes.io. */
export function isNativeResource(name: string): boolean {
  return !name.includes("/") || name.includes("kubernetes.io/");
}

/** A resource of a third party, whose name is still valid with a quota's prefix. */
export function isExtendedResource(name: string): boolean {
  if (isNativeResource(name) || name.startsWith("requests.")) return false;
  return checkQualifiedName(`requests.${name}`).length === 0;
}

/** Whether a request may be lower than the limit. */
export function isOvercommitAllowed(name: string): boolean {
  return isNativeResource(name) && !isHugePages(name);
}

/** A standard name, or one with a domain; returns whether it is. */
export function validateResourceName(name: string, field: string, errors: FieldErrors): boolean {
  if (STANDARD.has(name)) return true;
  const bad = checkQualifiedName(name);
  for (const text of bad) errors.invalid(field, name, text);
  if (bad.length > 0) return false;
  if (name.includes("/") || isHugePages(name) || name.startsWith(`requests.${HUGE_PAGES}`)) return true;
  errors.invalid(field, name, "must be a standard resource type or fully qualified");
  return false;
}

/** A resource name that a container may request. */
export function validateContainerResourceName(name: string, field: string, errors: FieldErrors): void {
  if (CONTAINER.includes(name)) return;
  validateResourceName(name, field, errors);
  if (!name.includes("/")) {
    if (!isHugePages(name)) errors.invalid(field, name, "must be a standard resource for containers");
  } else if (!isNativeResource(name) && !isExtendedResource(name)) {
    errors.invalid(field, name, "doesn't follow extended resource name standard");
  }
}

function validatePodResourceName(name: string, field: string, errors: FieldErrors): void {
  if (validateResourceName(name, field, errors) && !isPodLevel(name)) {
    errors.notSupported(field, name, ["cpu", HUGE_PAGES, "memory"]);
  }
}

/** An amount that may not be negative; counts and extended resources are whole numbers. */
export function validateAmount(name: string, value: unknown, field: string, errors: FieldErrors): void {
  const isWhole = WHOLE.has(name) || isExtendedResource(name);
  if (!isWhole && !String(value).startsWith("-")) return;
  const amount = Quantity.parse(value as string | number);
  if (amount.sign < 0) errors.invalid(field, `${amount}`, "must be greater than or equal to 0");
  if (isWhole && amount.milliValue() % 1000n !== 0n) errors.invalid(field, `${amount}`, "must be an integer");
}

/** Whether it is an amount of huge pages that is no multiple of the page size in their name. */
function isPartialPage(name: string, amount: string): boolean {
  if (!isHugePages(name)) return false;
  try {
    const size = Quantity.parse(name.slice(HUGE_PAGES.length));
    return (
      size.sign <= 0 ||
      size.milliValue() % 1000n !== 0n ||
      Quantity.parse(amount).value() % size.value() !== 0n
    );
  } catch {
    return true;
  }
}

function hasPartialPages(spec: PodSpec): boolean {
  const has = (list: Record<string, string> = {}) =>
    Object.entries(list).some((pair) => isPartialPage(...pair));
  return (
    has(spec.overhead) ||
    someContainer(spec, ({ resources }) => has(resources.limits) || has(resources.requests))
  );
}

/** The names in a pod's resourceClaims. */
export class ClaimNames {
  readonly #spec: Pick<PodSpec, "resourceClaims">;
  #names: Set<string> | undefined;
  #message: string | undefined;

  constructor(spec: Pick<PodSpec, "resourceClaims">) {
    this.#spec = spec;
  }

  /** Reports a name that is not among them. Bound: the message, which lists all, is built once. */
  require(name: string, field: string, errors: FieldErrors): void {
    this.#names ??= new Set(this.#spec.resourceClaims?.map((claim) => claim.name).filter(Boolean));
    if (this.#names.has(name)) return;
    this.#message ??= this.#names.size === 0 ? " which is empty" : `: ${[...this.#names].sort().join(", ")}`;
    errors.notFound(field, name, `must be one of the names in pod.spec.resourceClaims${this.#message}`);
  }
}

/** requests, limits and claims; `validateName` is a container's unless given. */
export function validateResources(
  { limits, requests, claims }: ResourceRequirements,
  claimNames: ClaimNames,
  field: string,
  errors: FieldErrors,
  options: PodOptions | undefined,
  validateName = validateContainerResourceName,
): void {
  let hasHugePages = false;
  for (const list of [limits, requests]) {
    for (const name in list) {
      const amount = list[name]!;
      const at = `${field}.${list === limits ? "limits" : "requests"}[${name}]`;
      validateName(name, at, errors);
      validateAmount(name, amount, at, errors);
      if (list !== limits) validateRequest(name, amount, ownField(limits, name), field, errors);
      hasHugePages ||= isHugePages(name);
      if (isPartialPage(name, amount) && !options?.oldHas(hasPartialPages)) {
        errors.invalid(at, amount, `${amount} is not positive integer multiple of ${name}`);
      }
    }
  }
  if (hasHugePages && ![limits, requests].some((list) => list?.cpu ?? list?.memory)) {
    errors.forbidden(field, "HugePages require cpu or memory");
  }
  if (claims) validateClaims(claims, claimNames, `${field}.claims`, errors);
}

/** The overhead of a pod or a RuntimeClass, which has the rules of a container's limits. */
export function validateOverhead(
  limits: Record<string, string>,
  field: string,
  errors: FieldErrors,
  options?: PodOptions,
): void {
  validateResources({ limits }, new ClaimNames({}), field, errors, options);
}

function validateRequest(
  name: string,
  request: string,
  limit: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (request === limit) return;
  const canOvercommit = isOvercommitAllowed(name);
  if (limit === undefined) {
    if (!canOvercommit)
      errors.required(`${field}.limits`, "Limit must be set for non overcommitable resources");
    return;
  }
  const order = Quantity.parse(request).compare(Quantity.parse(limit));
  if (order === 0 || (order < 0 && canOvercommit)) return;
  const relation = canOvercommit ? "less than or equal" : "equal";
  errors.invalid(`${field}.requests`, request, `must be ${relation} to ${name} limit of ${limit}`);
}

/** A claim is used whole or by its requests, each once. */
function validateClaims(
  claims: readonly ResourceClaim[],
  known: ClaimNames,
  field: string,
  errors: FieldErrors,
): void {
  const used = new Set<string>();
  const usedInPart = new Set<string>();
  claims.forEach(({ name, request }, index) => {
    const at = `${field}[${index}]`;
    if (name === "") {
      errors.required(at);
      return;
    }
    if (used.has(name)) errors.duplicate(at, name);
    else if (request) {
      const key = `${name}/${request}`;
      errors.label(`${at}.request`, request);
      if (used.has(key)) errors.duplicate(at, key);
      usedInPart.add(name);
      used.add(key);
    } else {
      if (usedInPart.has(name)) errors.duplicate(at, name);
      used.add(name);
    }
    known.require(name, at, errors);
  });
}

/** Pod-level resources cover those of the containers. Safety: quotas and the scheduler rely on that. */
export function validatePodResources(
  spec: PodSpec,
  claimNames: ClaimNames,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  if (spec.resources === undefined || !options.gates.isEnabled("PodLevelResources")) return;
  const at = `${field}.resources`;
  if (spec.os?.name === "windows") {
    errors.forbidden(at, "may not be set for a windows pod");
    return;
  }
  if (spec.resources.claims)
    errors.forbidden(`${at}.claims`, "claims may not be set for Resources at pod-level");
  validateResources(spec.resources, claimNames, at, errors, options, validatePodResourceName);
  for (const half of ["requests", "limits"] as const) {
    const sums = containerResources(spec, half);
    for (const [name, own] of resourcesIn(spec, half)) {
      const sum = sums.get(name);
      if (sum === undefined || sum.compare(own) <= 0 || (half === "limits" && !isHugePages(name))) continue;
      const why = `must be greater than or equal to aggregate container ${half} of ${sum}`;
      errors.invalid(`${at}.${half}[${name}]`, `${own}`, why);
    }
  }
  const limits = resourcesIn(spec, "limits");
  spec.containers?.forEach((container, index) => {
    for (const [name, own] of resourcesIn(container, "limits")) {
      const limit = limits.get(name);
      if (limit === undefined || own.compare(limit) <= 0) continue;
      const why = `must be less than or equal to pod limits of ${limit}`;
      errors.invalid(`${at}.containers[${index}][${name}].limits`, `${own}`, why);
    }
  });
  if (!options.gates.isEnabled("PodLevelResourcesFixInitContainerLimits")) return;
  const excessive = excessiveInitLimits(spec);
  if (excessive.length === 0 || options.oldHas(hasExcessiveInitLimits)) return;
  for (const { index, name, own } of excessive) {
    const why = `must be less than or equal to pod limits of ${limits.get(name)}`;
    errors.invalid(`${field}.initContainers[${index}].resources.limits[${name}]`, `${own}`, why);
  }
}

/** The limits of init containers that exceed those of the pod. */
function excessiveInitLimits(spec: PodSpec): { index: number; name: string; own: Quantity }[] {
  const limits = resourcesIn(spec, "limits");
  return (spec.initContainers ?? []).flatMap((container, index) =>
    [...resourcesIn(container, "limits")]
      .filter(([name, own]) => own.compare(limits.get(name) ?? own) > 0)
      .map(([name, own]) => ({ index, name, own })),
  );
}

function hasExcessiveInitLimits(spec: PodSpec): boolean {
  return excessiveInitLimits(spec).length > 0;
}
