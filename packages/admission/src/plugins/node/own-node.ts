/** A kubelet's writes to its Node: its own one, without taints, owners or labels that affect scheduling. */
import { hasField, jsonEqual } from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";

/** Kubernetes' labels that a kubelet may set. */
const OWN_LABELS: ReadonlySet<string> = new Set([
  "beta.kubernetes.io/arch",
  "beta.kubernetes.io/instance-type",
  "beta.kubernetes.io/os",
  "failure-domain.beta.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "kubernetes.io/arch",
  "kubernetes.io/hostname",
  "kubernetes.io/os",
  "node.kubernetes.io/instance-type",
  "topology.kubernetes.io/region",
  "topology.kubernetes.io/zone",
]);
/** Label domains, with their subdomains, that a kubelet may set. */
const OWN_DOMAINS = ["kubelet.kubernetes.io", "node.kubernetes.io"];
const KUBERNETES_DOMAINS = ["kubernetes.io", "k8s.io"];
const RESTRICTED_DOMAIN = "node-restriction.kubernetes.io";

/** Throws a 403 unless the node writes its own Node, and only the fields that it may set. */
export function admitOwnNode(node: string, request: AdmissionRequest): void {
  const { object: next, oldObject: current } = request;
  const name = request.name || next?.metadata.name;
  if (name !== node) throw deny(request, `node "${node}" is not allowed to modify node "${name}"`);
  if (next === undefined) return;
  if (
    hasField(next.spec, "configSource") &&
    !jsonEqual(next.spec?.["configSource"], current?.spec?.["configSource"])
  ) {
    const what = current ? "update configSource to a new non-nil" : "create pods with a non-nil";
    throw deny(request, `node "${node}" is not allowed to ${what} configSource`);
  }
  if (current !== undefined) {
    if (!jsonEqual(next.spec?.["taints"] ?? [], current.spec?.["taints"] ?? [])) {
      throw deny(request, `node "${node}" is not allowed to modify taints`);
    }
    if (!jsonEqual(next.metadata.ownerReferences ?? [], current.metadata.ownerReferences ?? [])) {
      throw deny(request, `node "${node}" is not allowed to modify ownerReferences`);
    }
  }
  const forbidden = forbiddenLabels(next.metadata.labels ?? {}, current?.metadata.labels ?? {});
  if (forbidden.length === 0) return;
  const who = current
    ? "is not allowed to modify labels"
    : `node "${node}" is not allowed to set the following labels`;
  throw deny(request, `${who}: ${forbidden.join(", ")}`);
}

/** Labels that differ and are not a kubelet's to change, sorted. */
function forbiddenLabels(
  next: Readonly<Record<string, string>>,
  current: Readonly<Record<string, string>>,
): string[] {
  const keys = new Set([...Object.keys(next), ...Object.keys(current)]);
  return [...keys].filter((key) => next[key] !== current[key] && isForbidden(key)).sort();
}

function isForbidden(label: string): boolean {
  const slash = label.indexOf("/");
  const domain = slash < 0 ? "" : label.slice(0, slash);
  if (isWithin(domain, RESTRICTED_DOMAIN)) return true;
  if (!KUBERNETES_DOMAINS.some((known) => isWithin(domain, known))) return false;
  return !OWN_LABELS.has(label) && !OWN_DOMAINS.some((own) => isWithin(domain, own));
}

function isWithin(domain: string, outer: string): boolean {
  return domain === outer || domain.endsWith(`.${outer}`);
}
