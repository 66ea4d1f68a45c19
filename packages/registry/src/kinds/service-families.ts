/**
 * Dual-stack: derives a Service's IP families from its ipFamilyPolicy, its addresses and the cluster's
 * configuration, with kube-apiserver's rules and messages.
 */
import type { FeatureGates } from "@quorate/base/feature-gates";
import { clusterIpErrors } from "@quorate/kinds";
import { type FieldError, invalid, isIpv6, semanticEqual } from "@quorate/object";
import type { ServiceSpec } from "@quorate/schema/api/core/v1";
import type { IpFamily } from "./address-range.ts";

const SINGLE = "SingleStack";
const PREFER = "PreferDualStack";
const REQUIRE = "RequireDualStack";
const LISTS = ["clusterIPs", "ipFamilies"] as const;

/** The family of an address. */
export function familyOf(address: string): IpFamily {
  return isIpv6(address) ? "IPv6" : "IPv4";
}

function isUnchanged(spec: ServiceSpec, old: ServiceSpec | undefined): boolean {
  if (!old || spec.type !== old.type || spec.ipFamilyPolicy !== old.ipFamilyPolicy) return false;
  return spec.clusterIP === old.clusterIP && LISTS.every((key) => semanticEqual(spec[key], old[key]));
}

/** Whether a PreferDualStack service stays as it is: it is never upgraded or downgraded automatically. */
export function keepsFamilies(spec: ServiceSpec, old: ServiceSpec | undefined): boolean {
  return spec.ipFamilyPolicy === PREFER && spec.type !== "ExternalName" && isUnchanged(spec, old);
}

/** Fills in ipFamilyPolicy and ipFamilies; `configured` are the cluster's families, the default one first. */
export function fillFamilies(
  spec: ServiceSpec,
  old: ServiceSpec | undefined,
  configured: readonly IpFamily[],
  gates: FeatureGates,
): FieldError[] {
  if (spec.type === "ExternalName") return [];
  spec.ipFamilyPolicy ??= old?.ipFamilyPolicy ?? (isSelectorless(spec) ? REQUIRE : SINGLE);
  // Errors in unchanged fields are left to validation, which waives those of a stored object.
  const malformed = isUnchanged(spec, old) ? [] : clusterIpErrors(spec, old, { gates });
  if (malformed.length > 0) return malformed;
  const errors = old ? shrink(spec, old) : [];
  errors.push(...checkSingle(spec), ...inferFamilies(spec, configured));
  if (errors.length === 0 && !isSelectorless(spec)) errors.push(...checkConfigured(spec, configured));
  if (errors.length > 0) return errors;
  const families = spec.ipFamilies?.length ? [...spec.ipFamilies] : configured.slice(0, 1);
  const canHaveBoth = isSelectorless(spec) || configured.length === 2;
  if (spec.ipFamilyPolicy !== SINGLE && families.length === 1 && canHaveBoth) {
    families.push(families[0] === "IPv4" ? "IPv6" : "IPv4");
  }
  spec.ipFamilies = families;
  return [];
}

/** A headless Service without a selector needs no address of the cluster. */
function isSelectorless({ clusterIP, selector = {} }: ServiceSpec): boolean {
  return clusterIP === "None" && Object.keys(selector).length === 0;
}

function policyError(spec: ServiceSpec, text: string): FieldError {
  return invalid("spec.ipFamilyPolicy", spec.ipFamilyPolicy, text);
}

/** A downgrade to single-stack releases the second family; releasing it without that policy is an error. */
function shrink(spec: ServiceSpec, old: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  for (const key of LISTS) {
    const [now = [], before = []] = [spec[key], old[key]];
    if (spec.ipFamilyPolicy === SINGLE) {
      if (now.length > 1 && semanticEqual(now, before)) spec[key] = now.slice(0, 1);
    } else if (now.length > 0 && now.length < before.length) {
      const what = key === "clusterIPs" ? "cluster IP" : "IP family";
      errors.push(policyError(spec, `must be 'SingleStack' to release the secondary ${what}`));
    }
  }
  return errors;
}

function checkSingle(spec: ServiceSpec): FieldError[] {
  if (spec.ipFamilyPolicy !== SINGLE) return [];
  return LISTS.filter((key) => spec[key]?.length === 2).map((key) => {
    const what = key === "clusterIPs" ? "cluster IPs" : "IP families";
    return policyError(
      spec,
      `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`,
    );
  });
}

/** Infers the families from the requested addresses. */
function inferFamilies(spec: ServiceSpec, configured: readonly IpFamily[]): FieldError[] {
  const errors: FieldError[] = [];
  const { clusterIPs = [] } = spec;
  const families = [...(spec.ipFamilies ?? [])];
  for (const [index, ip] of clusterIPs.entries()) {
    if (ip === "None") break;
    const family = familyOf(ip);
    if (index < families.length) continue;
    if (configured.includes(family)) families.push(family);
    else
      errors.push(
        invalid(`spec.clusterIPs[${index}]`, clusterIPs, `${family} is not configured on this cluster`),
      );
  }
  if (families.length > 0) spec.ipFamilies = families;
  return errors;
}

function checkConfigured(spec: ServiceSpec, configured: readonly IpFamily[]): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.ipFamilyPolicy === REQUIRE && configured.length < 2) {
    errors.push(policyError(spec, "this cluster is not configured for dual-stack services"));
  }
  spec.ipFamilies?.forEach((family, index) => {
    if (configured.includes(family as IpFamily)) return;
    errors.push(invalid(`spec.ipFamilies[${index}]`, family, "not configured on this cluster"));
  });
  return errors;
}
