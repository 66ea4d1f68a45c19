/** A kubelet may report volume expansion in a PersistentVolumeClaim's status, and change nothing else. */
import { type KubernetesObject, semanticEqual } from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";

const OWN_FIELDS = ["capacity", "conditions", "allocatedResourceStatuses", "allocatedResources"];

/** Throws a 403 where more than the claim's size and conditions would change. */
export function admitClaimStatus(node: string, request: AdmissionRequest): void {
  const { object: next, oldObject: current, operation } = request;
  if (next === undefined || current === undefined) throw deny(request, `unexpected operation "${operation}"`);
  if (semanticEqual(withoutOwnFields(next), withoutOwnFields(current))) return;
  const fields = "fields other than status.quantity and status.conditions";
  throw deny(request, `node "${node}" is not allowed to update ${fields}`);
}

function withoutOwnFields(claim: KubernetesObject): unknown {
  const { metadata, status, ...rest } = claim as KubernetesObject & { status?: object };
  const kept = Object.entries(status ?? {}).filter(([field]) => !OWN_FIELDS.includes(field));
  const { resourceVersion, managedFields, ...meta } = metadata as typeof metadata & {
    managedFields?: unknown;
  };
  return { ...rest, metadata: meta, status: Object.fromEntries(kept) };
}
