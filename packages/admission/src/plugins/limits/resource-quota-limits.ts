/**
 * The `limitedResources` of the ResourceQuota configuration: resources that may be used only if a quota
 * covers them. Without such a quota the request is rejected.
 */

import type { Resources } from "@quorate/kinds";
import {
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { badConfiguration, requireShape } from "../../plugin-configuration.ts";
import { deny } from "../../rejection.ts";
import { holds, isInScope, readScope, type ScopeRequirement, scopesOf } from "./quota-scopes.ts";

/** One rule of the configuration. */
export interface LimitedResource {
  readonly group: string;
  readonly resource: string;
  /** Substrings of quota resource names (`matchContains`). */
  readonly contains: readonly string[];
  readonly scopes: readonly ScopeRequirement[];
}

const PLUGIN = "ResourceQuota";
const SHAPE = { plugin: PLUGIN, fields: ["limitedResources"] };
const FORMER = "resourcequota.admission.k8s.io";

/** Throws CodedError `BadAdmissionConfiguration` that names every invalid field. */
export function readLimitedResources(given: JsonObject): readonly LimitedResource[] {
  const isFormer = String(given.apiVersion).startsWith(`${FORMER}/`);
  requireShape(
    given,
    isFormer
      ? { ...SHAPE, kind: "Configuration", group: FORMER, versions: ["v1beta1", "v1alpha1"] }
      : { ...SHAPE, kind: "ResourceQuotaConfiguration", group: "apiserver.config.k8s.io", versions: ["v1"] },
  );
  const rules = objectsIn(given, "limitedResources");
  const nameless = rules.flatMap((rule, index) =>
    stringIn(rule, "resource") === "" ? [`limitedResources[${index}].resource: Required value`] : [],
  );
  if (nameless.length > 0) throw badConfiguration(PLUGIN, nameless);
  return rules.map((rule) => ({
    group: stringIn(rule, "apiGroup"),
    resource: stringIn(rule, "resource"),
    contains: stringsIn(rule, "matchContains"),
    scopes: objectsIn(rule, "matchScopes").map(readScope),
  }));
}

/** Throws a 403 that names what no quota covers. `usage`: what the write adds. */
export function requireCovered(
  request: AdmissionRequest,
  limits: readonly LimitedResource[],
  quotas: readonly KubernetesObject[],
  { usage, isPod }: { readonly usage: Resources; readonly isPod: boolean },
): void {
  const { group, resource } = request.resource;
  const object = request.object!;
  const covering = quotas.filter((quota) => isInScope(quota, object, isPod));
  const covered = new Set(covering.flatMap((quota) => Object.keys(objectIn(quota.status, "hard"))));
  const parts = limits
    .filter((limit) => limit.group === group && limit.resource === resource)
    .flatMap(({ contains }) => contains);
  const open = [...usage].filter(([name, { sign }]) => {
    return sign > 0 && !covered.has(name) && parts.some((part) => name.includes(part));
  });
  if (open.length > 0) {
    const names = open.map(([name]) => name).sort();
    throw deny(request, `insufficient quota to consume: ${names.join(",")}`);
  }
  if (!isPod) return;
  const known = quotas.flatMap(scopesOf).filter((scope) => holds(scope, object));
  const missing = limits
    .flatMap(({ scopes }) => scopes)
    .filter((one) => holds(one, object) && !known.some(({ scope }) => scope === one.scope));
  if (missing.length === 0) return;
  const texts = missing.map(({ scope, operator, values }) => `{${scope} ${operator} [${values.join(" ")}]}`);
  throw deny(request, `insufficient quota to match these scopes: [${texts.join(" ")}]`);
}
