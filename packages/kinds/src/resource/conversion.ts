/**
 * Conversion of resource.k8s.io/v1beta1, where a request has the fields of `exactly` itself and a device has
 * its fields in `basic`. Later versions have the shape of v1.
 */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type * as v1 from "@quorate/schema/api/resource/v1";
import type * as v1beta1 from "@quorate/schema/api/resource/v1beta1";
import type { Conversion } from "../api-group.ts";
import { taintRuleConversions } from "./taint-rule-conversion.ts";

type Convert = (object: JsonObject) => JsonObject;

function claimToV1({ devices }: v1beta1.ResourceClaimSpec): v1.ResourceClaimSpec {
  const requests = devices.requests?.map(({ name, firstAvailable, ...exactly }) => {
    const isExact = exactly.deviceClassName !== "" || Object.keys(exactly).length > 1;
    return { name, ...(isExact && { exactly }), ...(firstAvailable && { firstAvailable }) };
  });
  return { devices: { ...devices, requests: requests ?? null } };
}

function claimFromV1({ devices }: v1.ResourceClaimSpec): v1beta1.ResourceClaimSpec {
  const requests = devices.requests?.map(({ exactly, ...rest }) => ({
    deviceClassName: "",
    ...rest,
    ...exactly,
  }));
  return { devices: { ...devices, requests: requests ?? null } };
}

function sliceToV1({ devices, ...rest }: v1beta1.ResourceSliceSpec): v1.ResourceSliceSpec {
  return { ...rest, ...(devices && { devices: devices.map(({ name, basic }) => ({ name, ...basic })) }) };
}

function sliceFromV1({ devices, ...rest }: v1.ResourceSliceSpec): v1beta1.ResourceSliceSpec {
  return { ...rest, ...(devices && { devices: devices.map(({ name, ...basic }) => ({ name, basic })) }) };
}

/** Makes a function of a spec into one of the object, or the template, that holds it. */
function ofSpec<Spec>(convert: (spec: Spec) => JsonObject): Convert {
  return (holder) => ({ ...holder, spec: convert(holder.spec as Spec) });
}

function bothWays(kind: string, toV1: Convert, fromV1: Convert): Record<string, Conversion> {
  const [old, stored] = ["resource.k8s.io/v1beta1", "resource.k8s.io/v1"];
  return {
    [`${kind} ${old} ${stored}`]: (_, object) => toV1(object),
    [`${kind} ${stored} ${old}`]: (_, object) => fromV1(object),
  };
}

/** By `Kind from to`. */
export const resourceConversions: Record<string, Conversion> = lookupTable({
  ...taintRuleConversions,
  ...bothWays("ResourceClaim", ofSpec(claimToV1), ofSpec(claimFromV1)),
  ...bothWays("ResourceClaimTemplate", ofSpec(ofSpec(claimToV1)), ofSpec(ofSpec(claimFromV1))),
  ...bothWays("ResourceSlice", ofSpec(sliceToV1), ofSpec(sliceFromV1)),
});
