/** A quota whose controller has not yet counted a kind's usage admits no object of that kind. */

import type { Resources } from "@quorate/kinds";
import type { KubernetesObject } from "@quorate/object";
import type { ResourceQuotaStatus } from "@quorate/schema/api/core/v1";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";

/** By `<group>/<resource>`: the quota resources that only some objects of the kind use. */
const OPTIONAL_USAGE: ReadonlyMap<string, RegExp> = new Map([
  [
    "/pods",
    /^((requests\.|limits\.)?(cpu|memory|ephemeral-storage)$|(requests\.)?hugepages-|requests\.[^/]+\/)/,
  ],
  ["/services", /^services\.(nodeports|loadbalancers)$/],
  [
    "/persistentvolumeclaims",
    /\.storageclass\.storage\.k8s\.io\/(persistentvolumeclaims|requests\.storage)$/,
  ],
  ["resource.k8s.io/resourceclaims", /\.deviceclass\.resource\.k8s\.io\/devices$/],
]);

/** Throws a 403 if the quota limits a resource of the request's kind whose usage is unknown. */
export function requireKnownUsage(
  request: AdmissionRequest,
  quota: KubernetesObject,
  usage: Resources,
): void {
  const { hard = {}, used = {} } = (quota.status ?? {}) as ResourceQuotaStatus;
  const optional = OPTIONAL_USAGE.get(`${request.resource.group}/${request.resource.resource}`);
  const limited = Object.keys(hard).filter((name) => usage.has(name) || optional?.test(name));
  if (limited.every((name) => Object.hasOwn(used, name))) return;
  const names = limited.sort().join(",");
  throw deny(request, `status unknown for quota: ${quota.metadata.name}, resources: ${names}`);
}
