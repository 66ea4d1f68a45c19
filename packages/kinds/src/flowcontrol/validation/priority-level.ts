/** Validation of PriorityLevelConfigurations, for API Priority and Fairness (APF). */
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type {
  LimitedPriorityLevelConfiguration,
  LimitResponse,
  PriorityLevelConfiguration,
  QueuingConfiguration,
} from "@quorate/schema/api/flowcontrol/v1";
import type { Gated } from "../../generic/validation.ts";
import { validateMandatoryLevel } from "../mandatory-objects.ts";

/** Compat: it carried a zero through flowcontrol/v1beta3, where zero meant the default. */
const PRESERVE_ZERO = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";
const QUEUES_MAX = 10_000_000;
/** Bits of the hash that shuffle sharding uses. */
const HASH_BITS = 60;

/** A level is Limited or Exempt; only the one named `exempt` may be Exempt. */
export function validatePriorityLevel(level: PriorityLevelConfiguration, { gates }: Gated): FieldError[] {
  // Earlier releases report an empty type as unsupported.
  const ofType = { pointer: !gates.hasChange("PreciseErrorTypes") };
  const { metadata, spec } = level;
  const { type, exempt, limited } = spec;
  const errors = new FieldErrors();
  if (metadata.annotations?.[PRESERVE_ZERO] !== undefined) {
    errors.forbidden("metadata.annotations", `annotation '${PRESERVE_ZERO}' is forbidden`);
  }
  if ((metadata.name === "exempt") !== (type === "Exempt")) {
    errors.invalid("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'");
  }
  if (type === "Exempt") {
    if (limited) errors.forbidden("spec.limited", "must be nil if the type is not Limited");
    validateShares(exempt?.nominalConcurrencyShares, "spec.exempt", errors);
    validateLendable(exempt?.lendablePercent, "spec.exempt", errors);
  } else if (type === "Limited") {
    if (exempt) errors.forbidden("spec.exempt", "must be nil if the type is Limited");
    if (limited) validateLimited(limited, errors, ofType);
    else errors.required("spec.limited", "must not be empty when type is Limited");
  } else errors.oneOf(spec, "type", "spec", ["Exempt", "Limited"], ofType);
  return [...errors.list, ...validateMandatoryLevel(level)];
}

function validateShares(shares: number | null | undefined, field: string, errors: FieldErrors): void {
  if ((shares ?? 0) >= 0) return;
  errors.invalid(`${field}.nominalConcurrencyShares`, shares, "must be a non-negative integer");
}

function validateLendable(percent: number | undefined, field: string, errors: FieldErrors): void {
  if (percent === undefined || (percent >= 0 && percent <= 100)) return;
  errors.invalid(`${field}.lendablePercent`, percent, "must be between 0 and 100, inclusive");
}

function validateLimited(
  limited: LimitedPriorityLevelConfiguration,
  errors: FieldErrors,
  ofType: { pointer: boolean },
): void {
  const field = "spec.limited";
  validateShares(limited.nominalConcurrencyShares, field, errors);
  validateLimitResponse(limited.limitResponse, `${field}.limitResponse`, errors, ofType);
  validateLendable(limited.lendablePercent, field, errors);
  const { borrowingLimitPercent: borrowing = 0 } = limited;
  if (borrowing < 0) {
    errors.invalid(
      `${field}.borrowingLimitPercent`,
      borrowing,
      "if specified, must be a non-negative integer",
    );
  }
}

function validateLimitResponse(
  response: LimitResponse,
  field: string,
  errors: FieldErrors,
  ofType: { pointer: boolean },
): void {
  const { type, queuing } = response;
  const at = `${field}.queuing`;
  if (type === "Reject") {
    if (queuing) errors.forbidden(at, "must be nil if limited.limitResponse.type is not Limited");
  } else if (type === "Queue") {
    if (queuing) validateQueuing(queuing, at, errors);
    else errors.required(at, "must not be empty if limited.limitResponse.type is Limited");
  } else errors.oneOf(response, "type", field, ["Queue", "Reject"], ofType);
}

function validateQueuing(
  { queues, handSize, queueLengthLimit }: QueuingConfiguration,
  field: string,
  errors: FieldErrors,
): void {
  if (queueLengthLimit <= 0)
    errors.invalid(`${field}.queueLengthLimit`, queueLengthLimit, "must be positive");
  if (queues <= 0) errors.invalid(`${field}.queues`, queues, "must be positive");
  else if (queues > QUEUES_MAX)
    errors.invalid(`${field}.queues`, queues, `must not be greater than ${QUEUES_MAX}`);
  const at = `${field}.handSize`;
  if (handSize <= 0) errors.invalid(at, handSize, "must be positive");
  else if (handSize > queues) errors.invalid(at, handSize, `should not be greater than queues (${queues})`);
  else if (Math.ceil(Math.log2(queues) * handSize) > HASH_BITS) {
    const needed = `required entropy bits of deckSize ${queues} and handSize ${handSize}`;
    errors.invalid(at, handSize, `${needed} should not be greater than ${HASH_BITS}`);
  }
}
