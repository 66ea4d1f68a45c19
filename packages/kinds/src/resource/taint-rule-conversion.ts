/** Conversion of DeviceTaintRules in v1alpha3, whose selector had two more fields in earlier releases. */
import { lookupTable } from "@quorate/base";
import type { DeviceSelector, DeviceTaintRule } from "@quorate/schema/api/resource/v1";
import type { Conversion } from "../api-group.ts";
import { annotatedFields, withAnnotatedFields } from "../generic/annotated-fields.ts";

const KEY = "resource.k8s.io/v1alpha3-device-selector";

type EarlierSelector = { deviceClassName?: string; selectors?: DeviceSelector[] };

/** The fields of a stored rule's selector that v1 lacks. */
export function earlierSelectorOf({ metadata }: DeviceTaintRule): EarlierSelector {
  return annotatedFields(metadata, KEY);
}

function toV1(rule: DeviceTaintRule): DeviceTaintRule {
  const { deviceClassName, selectors } = (rule.spec.deviceSelector ?? {}) as EarlierSelector;
  return { ...rule, metadata: withAnnotatedFields(rule.metadata, KEY, { deviceClassName, selectors }) };
}

function fromV1(rule: DeviceTaintRule): DeviceTaintRule {
  const { spec, metadata } = rule;
  const deviceSelector = spec.deviceSelector && { ...spec.deviceSelector, ...earlierSelectorOf(rule) };
  return { ...rule, metadata: withAnnotatedFields(metadata, KEY), spec: { ...spec, deviceSelector } };
}

function whereShapesDiffer(convert: (rule: DeviceTaintRule) => DeviceTaintRule): Conversion {
  return ({ gates }, object) =>
    gates.hasChange("DeviceTaintsRevised") ? object : convert(object as DeviceTaintRule);
}

/** By `Kind from to`. */
export const taintRuleConversions: Record<string, Conversion> = lookupTable({
  "DeviceTaintRule resource.k8s.io/v1alpha3 resource.k8s.io/v1": whereShapesDiffer(toV1),
  "DeviceTaintRule resource.k8s.io/v1 resource.k8s.io/v1alpha3": whereShapesDiffer(fromV1),
});
