/**
 * A request as webhooks (admission.k8s.io AdmissionRequest) and expressions (`request`) see it, without its
 * uid and objects.
 */

import { userInfoJson } from "@quorate/auth";
import type { GroupVersionKind, JsonObject } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";
import type { AdmissionRequest } from "./admission.ts";
import type { MatchedResource } from "./matching/match-criteria.ts";
import { namespaceOf } from "./matching/namespace-lookup.ts";

/** `matched`: the resource that the rule matched. */
export function reviewRequest(request: AdmissionRequest, { kind, resource }: MatchedResource): JsonObject {
  const { subresource, name, options } = request;
  const namespace = namespaceOf(request);
  return {
    kind: kindJson(kind),
    resource: resourceJson(resource),
    ...(subresource !== "" && { subResource: subresource }),
    requestKind: kindJson(request.kind),
    requestResource: resourceJson(request.resource),
    ...(subresource !== "" && { requestSubResource: subresource }),
    ...(name !== "" && { name }),
    ...(namespace !== "" && { namespace }),
    operation: request.operation,
    userInfo: userInfoJson(request.user),
    dryRun: request.dryRun,
    options: options ?? null,
  };
}

function kindJson({ group, version, kind }: GroupVersionKind): JsonObject {
  return { group, version, kind };
}

function resourceJson({ group, version, resource }: ResourceTable): JsonObject {
  return { group, version, resource };
}
