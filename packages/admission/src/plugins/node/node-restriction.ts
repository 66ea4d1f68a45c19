/**
 * NodeRestriction: limits a kubelet to its own Node and the pods bound to it. The Node authorizer allows the
 * request; this plugin checks its content. Other users are not affected.
 */

import type { Authorizer } from "@quorate/auth";
import { nodeOf } from "@quorate/auth";
import { lookupTable } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import { semanticEqual, stringIn } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { admitClaimStatus } from "./claim-status.ts";
import type { NodeCheck, NodeCheckDependencies } from "./node-check.ts";
import { admitOwnNode } from "./own-node.ts";
import { admitEviction, admitPod, admitPodStatus } from "./own-pods.ts";
import { admitCertificateRequest, admitPodCertificate, admitToken } from "./pod-credentials.ts";

const LEASE_NAMESPACE = "kube-node-lease";

/** By `group/resource`, with `/subresource`, or `/*` for all others; `undefined` rejects nothing. */
const CHECKS: Readonly<Record<string, NodeCheck>> = lookupTable({
  "/pods": admitPod,
  "/pods/status": admitPodStatus,
  "/pods/eviction": admitEviction,
  "/pods/*": (_node, request) => {
    const allowed = "only 'status' and 'eviction' are allowed";
    throw deny(request, `unexpected pod subresource "${request.subresource}", ${allowed}`);
  },
  "/nodes": admitOwnNode,
  "/nodes/status": admitOwnNode,
  "/persistentvolumeclaims": (_node, request) => {
    throw deny(request, "may only update PVC status");
  },
  "/persistentvolumeclaims/status": admitClaimStatus,
  "/serviceaccounts/token": admitToken,
  "certificates.k8s.io/podcertificaterequests": admitPodCertificate,
  "certificates.k8s.io/podcertificaterequests/*": admitPodCertificate,
  "certificates.k8s.io/certificatesigningrequests": admitCertificateRequest,
  "coordination.k8s.io/leases": (node, request) => {
    if (request.namespace !== LEASE_NAMESPACE) {
      throw deny(request, `can only access leases in the "${LEASE_NAMESPACE}" system namespace`);
    }
    if (nameOf(request) === node) return;
    throw deny(request, "can only access node lease with the same name as the requesting node");
  },
  "storage.k8s.io/csinodes": admitOwnCsiNode,
  "storage.k8s.io/csinodes/status": (node, request, { gates }) => {
    admitOwnCsiNode(node, request);
    if (!gates.isEnabled("CSIVolumeHealth")) throw deny(request, "CSIVolumeHealth feature gate is disabled");
    if (semanticEqual(request.object?.spec, request.oldObject?.spec)) return;
    throw deny(request, `node "${node}" is not allowed to modify CSINode spec via status`);
  },
  "resource.k8s.io/resourceslices": (node, request) => {
    if (request.operation === "UPDATE") return;
    const verb = request.operation === "CREATE" ? "create" : "delete";
    const slice = request.object ?? request.oldObject;
    if (stringIn(slice?.spec, "nodeName") === node) return;
    throw deny(request, `can only ${verb} ResourceSlice with the same NodeName as the requesting node`);
  },
});

/** kube-apiserver's plugin; here it is on by default, since the Node authorizer is. */
export class NodeRestriction implements AdmissionPlugin {
  readonly name = "NodeRestriction";
  readonly isReadOnly = true;
  readonly #dependencies: NodeCheckDependencies;

  constructor(objects: ObjectLookup, authorizer: Authorizer, gates: FeatureGates) {
    this.#dependencies = { objects, authorizer, gates };
  }

  concerns(target: AdmissionTarget): boolean {
    return target.operation !== "CONNECT" && checkOf(target) !== undefined;
  }

  mutate(request: AdmissionRequest): void | Promise<void> {
    const node = nodeOf(request.user);
    if (node === undefined) return;
    if (node === "") throw deny(request, `could not determine node from user "${request.user.name}"`);
    return checkOf(request)?.(node, request, this.#dependencies);
  }
}

function checkOf({ resource, subresource }: AdmissionTarget): NodeCheck | undefined {
  const key = `${resource.group}/${resource.resource}`;
  return subresource === "" ? CHECKS[key] : (CHECKS[`${key}/${subresource}`] ?? CHECKS[`${key}/*`]);
}

function admitOwnCsiNode(node: string, request: AdmissionRequest): void {
  if (nameOf(request) === node) return;
  throw deny(request, "can only access CSINode with the same name as the requesting node");
}

function nameOf({ name, object }: AdmissionRequest): string {
  return object?.metadata.name ?? name;
}
