/** Validation of Nodes. */
import {
  checkConfigKey,
  checkDns1123Label,
  checkDns1123Subdomain,
  type FieldError,
  goQuote,
  internalFieldError,
  objectJson,
  parseCidr,
  semanticEqual,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Node, NodeConfigSource, NodeSpec } from "@quorate/schema/api/core/v1";
import { type Gated, legacyCidrCheck } from "../../generic/validation.ts";
import { validateAmount } from "../pod/validation/resources.ts";
import { validateNodeAnnotations, validateTaints } from "./annotation-validation.ts";

/** A new Node, with the status that it registers with. */
export function validateNode(node: Node, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  validateEveryWrite(node, errors);
  validateOwnWrite(node, context, errors);
  return errors.list;
}

/** As on create; the pod CIDRs and the provider ID are immutable once they are set. */
export function validateNodeUpdate(next: Node, current: Node, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  validateEveryWrite(next, errors);
  validateOwnWrite(next, context, errors);
  validateChange(next, current, context, errors);
  return errors.list;
}

/** A write of the status. */
export function validateNodeStatus(next: Node, current: Node, context: Gated): FieldError[] {
  const errors = new FieldErrors();
  validateEveryWrite(next, errors);
  validateChange(next, current, context, errors);
  return errors.list;
}

function validateEveryWrite({ metadata, spec, status }: Node, errors: FieldErrors): void {
  if (metadata.annotations) validateNodeAnnotations(metadata.annotations, errors);
  // Compat: kube-apiserver reports taints in the metadata, where they once were.
  if (spec?.taints) validateTaints(spec.taints, "metadata.taints", errors);
  for (const list of ["capacity", "allocatable"] as const) {
    for (const [name, amount] of Object.entries(status?.[list] ?? {})) {
      validateAmount(name, amount, `status.${list}.${name}`, errors);
    }
  }
  validateDeclaredFeatures(status?.declaredFeatures ?? [], errors);
}

/** What a write of the status is not checked for. */
function validateOwnWrite({ spec, status }: Node, context: Gated, errors: FieldErrors): void {
  const swap = status?.nodeInfo?.swap?.capacity;
  if (swap !== undefined && swap <= 0) {
    errors.invalid("metadata.nodeSwapStatus.capacity", swap, "must be greater than zero");
  }
  const field = "spec.podCIDRs";
  const cidrs = spec?.podCIDRs ?? [];
  cidrs.forEach((cidr, index) => {
    errors.string(`${field}[${index}]`, cidr, legacyCidrCheck(context));
  });
  if (cidrs.length < 2) return;
  const families = cidrs.map((cidr) => parseCidr(cidr)?.bytes.length);
  const malformed = families.indexOf(undefined);
  if (malformed >= 0) {
    const cause = `invalid CIDR[${malformed}]: <nil> (invalid CIDR address: ${cidrs[malformed]})`;
    const text = `invalid PodCIDRs. failed to check with dual stack with error:${cause}`;
    errors.addAll([internalFieldError(field, text)]);
  }
  if (malformed >= 0 || cidrs.length > 2 || families[0] === families[1]) {
    errors.invalid(field, cidrs, "may specify no more than one CIDR for each IP family");
  }
}

const FEATURE = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;
const FEATURE_BYTES_MAX = 253;
const FEATURE_RULE =
  "must start with an UpperCamelCase segment, with subsequent segments separated by '/' " +
  "(e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";

function checkFeatureName(name: string): string[] {
  const isLong = Buffer.byteLength(name) > FEATURE_BYTES_MAX;
  if (!isLong && FEATURE.test(name)) return [];
  const rule = isLong ? `must be no more than ${FEATURE_BYTES_MAX} characters` : FEATURE_RULE;
  return [`invalid feature name ${goQuote(name)}: ${rule}`];
}

/** Declared features are unique and sorted. */
function validateDeclaredFeatures(features: readonly string[], errors: FieldErrors): void {
  features.forEach((name, index) => {
    const at = `status.declaredFeatures[${index}]`;
    const before = features[index - 1];
    if (name === before) errors.duplicate(at, name);
    else if (before !== undefined && before > name)
      errors.invalid(at, name, "list must be sorted alphabetically");
    errors.string(at, name, checkFeatureName);
  });
}

function validateChange(
  { spec = {}, status }: Node,
  current: Node,
  { gates }: Gated,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  status?.addresses?.forEach(({ type, address }, index) => {
    const identity = objectJson([type, address]);
    if (seen.has(identity)) errors.duplicate(`status.addresses[${index}]`, { Type: type, Address: address });
    seen.add(identity);
  });
  const old: NodeSpec = current.spec ?? {};
  if (old.podCIDRs?.length && !spec.podCIDRs?.length && gates.hasChange("MorePreciseErrors")) {
    errors.invalid("spec.podCIDRs", null, "field cannot be cleared once set");
  } else if (old.podCIDRs?.length && !semanticEqual(spec.podCIDRs, old.podCIDRs)) {
    errors.forbidden("spec.podCIDRs", 'node updates may not change podCIDR except from "" to valid');
  }
  const changesProvider = old.providerID && spec.providerID !== old.providerID;
  if (changesProvider && !gates.hasChange("ProviderIDImmutableError")) {
    errors.forbidden("spec.providerID", 'node updates may not change providerID except from "" to valid');
  } else if (changesProvider) {
    errors.invalid(
      "spec.providerID",
      null,
      `field cannot be ${spec.providerID ? "modified" : "cleared"} once set`,
    );
  }
  if (spec.configSource) validateConfigSource(spec.configSource, "spec.configSource", errors);
  for (const key of ["assigned", "active", "lastKnownGood"] as const) {
    const source = status?.config?.[key];
    if (source) validateConfigSource(source, `status.config.${key}`, errors);
  }
  if ((spec.externalID ?? "") !== (old.externalID ?? ""))
    errors.forbidden("spec.externalID", "may not be updated");
}

/** Only Nodes from the time of dynamic kubelet configuration have one; the status pins its version. */
function validateConfigSource({ configMap }: NodeConfigSource, field: string, errors: FieldErrors): void {
  if (!configMap) {
    errors.invalid(field, { ConfigMap: null }, "exactly one reference subfield must be non-nil");
    return;
  }
  const at = `${field}.configMap`;
  for (const key of ["uid", "resourceVersion"] as const) {
    if (field.startsWith("status")) errors.requiredString(configMap, key, at);
    else if (configMap[key]) errors.forbidden(`${at}.${key}`, `${key} must not be set in spec`);
  }
  errors.requiredString(configMap, "namespace", at, checkDns1123Label);
  errors.requiredString(configMap, "name", at, checkDns1123Subdomain);
  errors.requiredString(configMap, "kubeletConfigKey", at, checkConfigKey);
}
