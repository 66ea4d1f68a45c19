/** Validation of Leases and LeaseCandidates. */
import { compareSemver, isSemver } from "@quorate/cel";
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Lease } from "@quorate/schema/api/coordination/v1";
import type { LeaseCandidate } from "@quorate/schema/api/coordination/v1beta1";

const OLDEST_VERSION = "OldestEmulationVersion";

/** Validates a Lease, on create and update. */
export function validateLease({ spec }: Lease): FieldError[] {
  const errors = new FieldErrors();
  if (spec.leaseDurationSeconds !== undefined) errors.positive(spec, "leaseDurationSeconds", "spec");
  errors.nonNegative(spec, "leaseTransitions", "spec");
  if (spec.strategy !== undefined) validateStrategy(spec.strategy, errors);
  if (spec.preferredHolder && !spec.strategy) {
    errors.forbidden("spec.preferredHolder", "may only be specified if `strategy` is defined");
  }
  return errors.list;
}

/** Kubernetes' one strategy, or a third party's with a domain. */
function validateStrategy(strategy: string, errors: FieldErrors): void {
  // Compat: kube-apiserver names the field twice.
  const field = "spec.strategy.strategy";
  if (strategy.includes("/")) errors.qualifiedName(field, strategy);
  else if (strategy !== OLDEST_VERSION) errors.notSupported(field, strategy, [OLDEST_VERSION]);
}

/** Validates a LeaseCandidate; `current` is absent on create. */
export function validateLeaseCandidate({ spec }: LeaseCandidate, current?: LeaseCandidate): FieldError[] {
  const errors = new FieldErrors();
  const { binaryVersion, emulationVersion = "", strategy } = spec;
  const checkVersion = (text: string) => (isSemver(text) ? [] : ["must be a valid semantic version"]);
  errors.requiredString(spec, "leaseName", "spec");
  errors.optionalString(spec, "emulationVersion", "spec", checkVersion);
  errors.requiredString(spec, "binaryVersion", "spec", checkVersion);
  if (binaryVersion && emulationVersion && compareSemver(binaryVersion, emulationVersion) < 0) {
    errors.invalid(
      "spec.binaryVersion",
      binaryVersion,
      "must be greater than or equal to `emulationVersion`",
    );
  }
  if (strategy === OLDEST_VERSION && compareSemver(emulationVersion, "0.0.0") === 0) {
    errors.required("spec.emulationVersion", `must be specified when \`strategy\` is '${OLDEST_VERSION}'`);
  }
  if (strategy) validateStrategy(strategy, errors);
  else errors.required("spec.strategy");
  if (current) errors.immutable(spec.leaseName, current.spec.leaseName, "spec.leaseName");
  return errors.list;
}
