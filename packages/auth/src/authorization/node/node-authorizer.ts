/**
 * The Node authorizer: a kubelet may read what the pods on its node refer to, and write its own objects.
 * `NodeRestriction` checks the objects that it writes. Never denies: roles may give a node more.
 */

import { lookupTable } from "@quorate/base";
import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import { parseFieldSelector } from "@quorate/object";
import type { UserInfo } from "../../authentication/user-info.ts";
import {
  type AccessAttributes,
  type AccessRules,
  ALLOW,
  type AuthorizationResult,
  type Authorizer,
  NO_OPINION,
} from "../authorizer.ts";
import { ruleAllows } from "../rbac/policy-rule.ts";
import { nodeOf } from "./node-identity.ts";
import type { NodeReferences } from "./node-references.ts";
import { NODE_RULES } from "./node-rules.ts";

/** Where the authorizer finds what each node's pods refer to. */
export interface ReferenceSource {
  references(): NodeReferences | Promise<NodeReferences>;
}

type Result = AuthorizationResult | Promise<AuthorizationResult>;
/** How requests for one resource are evaluated. */
type Rule = (authorizer: NodeAuthorizer, node: string, wanted: AccessAttributes) => Result;

const READS_SERVICE_ACCOUNTS = [
  "KubeletServiceAccountTokenForCredentialProviders",
  "PodCertificateRequest",
] as const;
const LEASE_NAMESPACE = "kube-node-lease";
const OWN_VERBS: ReadonlySet<string> = new Set(["get", "create", "update", "patch", "delete"]);
const READING: ReadonlySet<string> = new Set(["get", "list", "watch"]);
const WRITING: ReadonlySet<string> = new Set(["create", "update", "patch"]);
const SLICE_VERBS = "get, watch, list, create, update, patch, delete, deletecollection";

/** By `group/resource`; what is not here follows `NODE_RULES`. */
const RESOURCE_RULES: Readonly<Record<string, Rule>> = lookupTable({
  "/secrets": readNamespaced,
  "/configmaps": readNamespaced,
  "/persistentvolumeclaims": (authorizer, node, wanted) => {
    if (wanted.subresource !== "status") return getOne(authorizer, node, wanted);
    if (wanted.verb !== "update" && wanted.verb !== "patch")
      return because("can only get/update/patch this type");
    return authorizer.related(node, wanted);
  },
  "/persistentvolumes": getOne,
  "/serviceaccounts": (authorizer, node, wanted) => {
    if (wanted.verb === "get" && wanted.subresource === "") {
      const isNeeded = READS_SERVICE_ACCOUNTS.some((gate) => authorizer.gates.isEnabled(gate));
      return isNeeded
        ? readNamespaced(authorizer, node, wanted)
        : because("not allowed to get service accounts");
    }
    if (wanted.verb !== "create" || wanted.name === "") {
      return because("can only create tokens for individual service accounts");
    }
    if (wanted.subresource !== "token") return because("can only create token subresource of serviceaccount");
    return authorizer.related(node, wanted);
  },
  "/nodes": (_authorizer, node, { verb, subresource, name }) => {
    if (subresource === "status") return verb === "update" || verb === "patch" ? ALLOW : NO_OPINION;
    if (subresource !== "") return NO_OPINION;
    if (WRITING.has(verb)) return ALLOW;
    if (!READING.has(verb)) return NO_OPINION;
    if (name === node) return ALLOW;
    const what = name === "" ? "all nodes" : `'${name}'`;
    return because(`node '${node}' cannot read ${what}, only its own Node object`);
  },
  "/pods": authorizePod,
  "resource.k8s.io/resourceclaims": getOne,
  "resource.k8s.io/resourceslices": (authorizer, node, wanted) => {
    const { verb, subresource } = wanted;
    if (subresource !== "") return because("cannot authorize ResourceSlice subresources");
    if (verb === "create") return ALLOW;
    if (OWN_VERBS.has(verb)) return authorizer.related(node, wanted);
    if (!READING.has(verb) && verb !== "deletecollection") {
      return because(`only the following verbs are allowed for a ResourceSlice: ${SLICE_VERBS}`);
    }
    if (selects(wanted, "spec.nodeName", node)) return ALLOW;
    return because("can only list/watch/deletecollection resourceslices with nodeName field selector");
  },
  "storage.k8s.io/volumeattachments": getOne,
  "certificates.k8s.io/clustertrustbundles": ({ gates }, _node, { verb, subresource }) =>
    gates.isEnabled("ClusterTrustBundle") && subresource === "" && READING.has(verb) ? ALLOW : NO_OPINION,
  "storage.k8s.io/csinodes": ({ gates }, node, { verb, subresource, name }) => {
    if (subresource === "status" && gates.hasChange("CSINodeStatus")) {
      if (!gates.isEnabled("CSIVolumeHealth"))
        return because("CSINode status access requires CSIVolumeHealth feature");
      if (verb !== "get" && verb !== "update" && verb !== "patch")
        return because("can only get, update, or patch CSINode status");
    } else if (subresource !== "") return because("cannot authorize CSINode subresources");
    if (!OWN_VERBS.has(verb)) return because("can only get, create, update, patch, or delete a CSINode");
    if (verb === "create" || name === node) return ALLOW;
    return because("can only access CSINode with the same name as the requesting node");
  },
  "coordination.k8s.io/leases": (_authorizer, node, { verb, namespace, name }) => {
    if (!OWN_VERBS.has(verb)) return because("can only get, create, update, patch, or delete a node lease");
    if (namespace !== LEASE_NAMESPACE) {
      return because(`can only access leases in the "${LEASE_NAMESPACE}" system namespace`);
    }
    if (verb === "create" || name === node) return ALLOW;
    return because("can only access node lease with the same name as the requesting node");
  },
  "certificates.k8s.io/podcertificaterequests": (authorizer, node, wanted) => {
    const { verb, subresource } = wanted;
    if (!authorizer.gates.isEnabled("PodCertificateRequest")) return NO_OPINION;
    if (subresource !== "")
      return because("nodes may not access the status subresource of PodCertificateRequests");
    if (verb === "create") return ALLOW;
    if (verb === "get") return authorizer.related(node, wanted);
    if (!READING.has(verb)) return because(`nodes may not ${verb} podcertificaterequests`);
    if (selects(wanted, "spec.nodeName", node)) return ALLOW;
    return because("can only list/watch podcertificaterequests with nodeName field selector");
  },
});

/** kube-apiserver's authorization mode `Node`. */
export class NodeAuthorizer implements Authorizer {
  readonly name = "node";
  readonly gates: FeatureGates;
  readonly #source: ReferenceSource;

  constructor(source: ReferenceSource, gates = DEFAULT_FEATURE_GATES) {
    this.gates = gates;
    this.#source = source;
  }

  authorize(user: UserInfo, wanted: AccessAttributes): Result {
    const node = nodeOf(user);
    if (node === undefined) return NO_OPINION;
    if (node === "") return because(`unknown node for user ${JSON.stringify(user.name)}`);
    const evaluate = wanted.isResource ? RESOURCE_RULES[`${wanted.group}/${wanted.resource}`] : undefined;
    if (evaluate !== undefined) return evaluate(this, node, wanted);
    return NODE_RULES.some((rule) => ruleAllows(rule, wanted)) ? ALLOW : NO_OPINION;
  }

  rulesOf(user: UserInfo): AccessRules {
    const nothing = { resourceRules: [], nonResourceRules: [] };
    if (nodeOf(user) === undefined) return { ...nothing, incomplete: false };
    const evaluationError = "node authorizer does not support user rule resolution";
    return { ...nothing, incomplete: true, evaluationError };
  }

  /** Allows where something on the node refers to the object. */
  related(node: string, wanted: AccessAttributes): Result {
    if (wanted.name === "") return because("No Object name found");
    const references = this.#source.references();
    const evaluate = (known: NodeReferences): AuthorizationResult =>
      known.reaches(node, `${wanted.resource}/${wanted.namespace}/${wanted.name}`)
        ? ALLOW
        : because(`no relationship found between node '${node}' and this object`);
    return references instanceof Promise ? references.then(evaluate) : evaluate(references);
  }
}

function getOne(authorizer: NodeAuthorizer, node: string, wanted: AccessAttributes): Result {
  if (wanted.verb !== "get") return because("can only get individual resources of this type");
  if (wanted.subresource !== "") return because("cannot get subresource");
  return authorizer.related(node, wanted);
}

function readNamespaced(authorizer: NodeAuthorizer, node: string, wanted: AccessAttributes): Result {
  if (!READING.has(wanted.verb)) return because("can only read resources of this type");
  if (wanted.subresource !== "") return because("cannot read subresource");
  if (wanted.namespace === "") return because("can only read namespaced object of this type");
  return authorizer.related(node, wanted);
}

function authorizePod(authorizer: NodeAuthorizer, node: string, wanted: AccessAttributes): Result {
  const { verb, subresource, name } = wanted;
  if (subresource === "status") return verb === "update" || verb === "patch" ? ALLOW : NO_OPINION;
  if (subresource === "eviction") return verb === "create" ? ALLOW : NO_OPINION;
  if (subresource !== "") return NO_OPINION;
  // Mirror pods; NodeRestriction checks that they are, and that they are the node's own.
  if (verb === "create" || verb === "delete") return ALLOW;
  if (verb === "get") return authorizer.related(node, wanted);
  if (!READING.has(verb)) return NO_OPINION;
  if (selects(wanted, "spec.nodeName", node)) return ALLOW;
  if (name !== "") return authorizer.related(node, wanted);
  return because("can only list/watch pods with spec.nodeName field selector");
}

function selects({ fieldSelector = "" }: AccessAttributes, field: string, value: string): boolean {
  if (fieldSelector === "") return false;
  try {
    const { requirements } = parseFieldSelector(fieldSelector);
    return requirements.some((one) => one.field === field && one.operator === "=" && one.value === value);
  } catch {
    // The list itself rejects it, with the reason.
    return false;
  }
}

function because(reason: string): AuthorizationResult {
  return { decision: "noOpinion", reason };
}
