/** Validation of the spec of ResourceClaims and ResourceClaimTemplates. */
import { checkDns1123Subdomain, type FieldError, type ObjectMeta } from "@quorate/object";
import { FieldErrors, validateAnnotations } from "@quorate/schema";
import type {
  DeviceClaim,
  DeviceConstraint,
  DeviceRequest,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceClaimTemplate,
} from "@quorate/schema/api/resource/v1";
import type { Gated } from "../../generic/validation.ts";
import {
  CEL_COST_MAX,
  ITEMS_MAX,
  validateCapacityNames,
  validateConfiguration,
  validateExpression,
  validateFullyQualifiedName,
  validateList,
  validateSelectors,
  validateTolerations,
} from "./shared-fields.ts";

const SUBREQUESTS_MAX = 8;
const ONE_OF = "exactly one of `exactly` or `firstAvailable` is required";

/** The fields of a template's metadata that may not be set, by their names in errors. */
const FORBIDDEN_METADATA: readonly (readonly [keyof ObjectMeta, string?])[] = [
  ["name"],
  ["generateName"],
  ["namespace"],
  ["selfLink"],
  ["uid", "uID"],
  ["resourceVersion"],
  ["generation"],
  ["creationTimestamp"],
  ["deletionTimestamp"],
  ["deletionGracePeriodSeconds"],
  ["ownerReferences"],
  ["finalizers"],
  ["managedFields"],
];

/** Checks references to the requests of one claim: `request` or `request/subrequest`. */
export class RequestNames {
  readonly #subrequests: ReadonlyMap<string, ReadonlySet<string>>;

  constructor({ requests }: DeviceClaim) {
    this.#subrequests = new Map(
      requests?.map(({ name, firstAvailable }) => [name, new Set(firstAvailable?.map((one) => one.name))]),
    );
  }

  validate(reference: string, field: string, errors: FieldErrors): void {
    const segments = reference.split("/", 3);
    if (segments.length <= 2) {
      for (const segment of segments) errors.label(field, segment);
      const [request = "", subrequest] = segments;
      const known = this.#subrequests.get(request);
      if (known && (subrequest === undefined || known.has(subrequest))) return;
    }
    const either = "the name of a request in the claim or the name of a request and a subrequest";
    errors.invalid(field, reference, `must be ${either} separated by '/'`);
  }

  /** The `requests` of the constraint or configuration at `field`. */
  validateAll({ requests }: { readonly requests?: string[] }, field: string, errors: FieldErrors): void {
    validateList(requests, `${field}.requests`, errors, {
      max: ITEMS_MAX,
      keyOf: String,
      each: (reference, at) => this.validate(reference, at, errors),
    });
  }
}

/** The validation of one `devices`. */
class ClaimValidator {
  readonly #errors: FieldErrors;
  readonly #context: Gated;
  /** The attributes that constraints name, by request; "" for all requests. */
  readonly #constrained = new Map<string, Set<string>>();
  #derivedCost = 0;

  constructor(errors: FieldErrors, context: Gated) {
    this.#errors = errors;
    this.#context = context;
  }

  validate(claim: DeviceClaim, field: string): void {
    const errors = this.#errors;
    const names = new RequestNames(claim);
    for (const { requests = [""], matchAttribute, distinctAttribute } of claim.constraints ?? []) {
      const attribute = matchAttribute ?? distinctAttribute;
      if (attribute === undefined) continue;
      for (const name of requests) {
        this.#constrained.set(name, (this.#constrained.get(name) ?? new Set<string>()).add(attribute));
      }
    }
    validateList(claim.requests, `${field}.requests`, errors, {
      max: ITEMS_MAX,
      keyOf: ({ name }) => name,
      keyField: "name",
      each: (request, at) => this.#request(request, at),
    });
    validateList(claim.constraints, `${field}.constraints`, errors, {
      max: ITEMS_MAX,
      each: (constraint, at) => {
        names.validateAll(constraint, at, errors);
        this.#constraint(constraint, at);
      },
    });
    validateList(claim.config, `${field}.config`, errors, {
      max: ITEMS_MAX,
      each: (config, at) => {
        names.validateAll(config, at, errors);
        validateConfiguration(config, at, errors);
      },
    });
    if (this.#derivedCost > CEL_COST_MAX) {
      const what = "total cost of derived attribute CEL expressions in the claim";
      errors.forbidden(field, `too complex, ${what} exceeds cost limit`);
    }
  }

  #request({ name, exactly, firstAvailable }: DeviceRequest, field: string): void {
    const errors = this.#errors;
    errors.label(`${field}.name`, name);
    if (exactly && firstAvailable) {
      errors.invalid(field, null, `${ONE_OF}, but multiple fields are set`);
      if (this.#context.gates.hasChange("DeclarativeDeviceErrors")) return;
    } else if (!exactly && !firstAvailable) errors.required(field, ONE_OF);
    if (exactly) this.#devices(exactly, `${field}.exactly`, name);
    if (firstAvailable) {
      validateList(firstAvailable, `${field}.firstAvailable`, errors, {
        max: SUBREQUESTS_MAX,
        keyOf: (subrequest) => subrequest.name,
        keyField: "name",
        each: (subrequest, at) => {
          errors.label(`${at}.name`, subrequest.name);
          this.#devices(subrequest, at, `${name}/${subrequest.name}`);
        },
      });
    }
  }

  /** What a request and a subrequest have in common. */
  #devices(request: ExactDeviceRequest, field: string, name: string): void {
    const errors = this.#errors;
    const { gates } = this.#context;
    errors.requiredString(request, "deviceClassName", field, checkDns1123Subdomain);
    validateSelectors(request.selectors, `${field}.selectors`, errors, this.#context);
    validateList(request.derivedAttributes, `${field}.derivedAttributes`, errors, {
      keyOf: (attribute) => attribute.name,
      each: ({ name: attribute, expression }, at) => {
        const scopes = ["", name, name.split("/", 1)[0]!];
        if (attribute !== "" && !scopes.some((scope) => this.#constrained.get(scope)?.has(attribute))) {
          const by = "at least one matchAttribute or distinctAttribute constraint targeting this request";
          errors.invalid(`${at}.name`, attribute, `must be referenced by ${by}`);
        }
        if (expression === "") return;
        const place = { field: `${at}.expression`, use: "attribute", gates } as const;
        this.#derivedCost += validateExpression(expression, place, errors);
      },
    });
    const { allocationMode = "", count = 0 } = request;
    if (allocationMode === "ExactCount") {
      if (count <= 0) errors.invalid(`${field}.count`, count, "must be greater than zero");
    } else if (allocationMode !== "All") {
      errors.notSupported(`${field}.allocationMode`, allocationMode, ["All", "ExactCount"]);
    } else if (count !== 0) {
      errors.invalid(`${field}.count`, count, "must not be specified when allocationMode is 'All'");
    }
    validateTolerations(request, field, errors);
    validateCapacityNames(request.capacity?.requests, `${field}.capacity.requests`, errors);
  }

  #constraint(constraint: DeviceConstraint, field: string): void {
    const errors = this.#errors;
    const key = constraint.matchAttribute === undefined ? "distinctAttribute" : "matchAttribute";
    const attribute = constraint[key];
    if (attribute !== undefined) validateFullyQualifiedName(attribute, `${field}.${key}`, errors);
    else if (this.#context.gates.isEnabled("DRAConsumableCapacity")) {
      const oneOf = 'exactly one of "matchAttribute" or "distinctAttribute" is required';
      errors.required(field, `${oneOf}, but multiple fields are set`);
    } else errors.required(`${field}.matchAttribute`);
  }
}

/** Validates a new claim. */
export function validateClaim({ spec }: ResourceClaim, context: Gated): FieldError[] {
  const errors = new FieldErrors(context.gates);
  new ClaimValidator(errors, context).validate(spec.devices, "spec.devices");
  return errors.list;
}

/** The spec of a claim is immutable. */
export function validateClaimUpdate(
  next: ResourceClaim,
  current: ResourceClaim,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  if (!context.gates.hasChange("DeclarativeDeviceErrors")) errors.addAll(validateClaim(next, context));
  errors.immutable(next.spec, current.spec, "spec");
  return errors.list;
}

/** Validates a new template: its metadata has only labels and annotations. */
export function validateTemplate({ spec }: ResourceClaimTemplate, context: Gated): FieldError[] {
  const errors = new FieldErrors(context.gates);
  const { metadata } = spec;
  validateAnnotations(metadata.annotations, "spec.metadata.annotations", errors.list);
  errors.labels(metadata.labels ?? {}, "spec.metadata.labels");
  for (const [key, shown = key] of FORBIDDEN_METADATA) {
    if ((metadata[key] ?? null) !== null) errors.forbidden(`spec.metadata.${shown}`, "cannot be set");
  }
  new ClaimValidator(errors, context).validate(spec.spec.devices, "spec.spec.devices");
  return errors.list;
}

/** The spec of a template is immutable. */
export function validateTemplateUpdate(
  next: ResourceClaimTemplate,
  current: ResourceClaimTemplate,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  errors.addAll(validateTemplate(next, context));
  errors.immutable(next.spec, current.spec, "spec");
  return errors.list;
}
