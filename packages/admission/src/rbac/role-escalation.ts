/**
 * RBAC privilege escalation prevention: a role may hold only permissions that its writer holds, and a binding
 * may name only a role whose permissions its writer holds, unless the writer may `escalate` roles or `bind`
 * that role. Runs as the last mutating step, on what the other plugins have made of the object; no flag turns
 * it off.
 */

import type { AccessAttributes, Authorizer, RbacAuthorizer } from "@quorate/auth";
import {
  missingPermissions,
  type PolicyRule,
  rulesOfRole,
  SUPERUSER_GROUP,
  type UserInfo,
} from "@quorate/auth";
import {
  badRequest,
  forbiddenAccess,
  goQuote,
  jsonEqual,
  type KubernetesObject,
  notFound,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";

const GROUP = "rbac.authorization.k8s.io";
const ROLES: ReadonlySet<string> = new Set(["roles", "clusterroles"]);
const BINDINGS: ReadonlySet<string> = new Set(["rolebindings", "clusterrolebindings"]);
const EVERYTHING: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [], nonResourceURLs: [] },
  { verbs: ["*"], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ["*"] },
];

/** Throws a 403 that names what the writer lacks. */
export class RoleEscalation implements AdmissionPlugin {
  readonly name = "RoleEscalation";
  readonly #rbac: RbacAuthorizer;
  readonly #authorizer: Authorizer;
  readonly #stores: ObjectStores;

  constructor(rbac: RbacAuthorizer, authorizer: Authorizer, stores: ObjectStores) {
    this.#rbac = rbac;
    this.#authorizer = authorizer;
    this.#stores = stores;
  }

  concerns({ operation, resource, subresource }: AdmissionTarget): boolean {
    if (resource.group !== GROUP || subresource !== "") return false;
    if (operation !== "CREATE" && operation !== "UPDATE") return false;
    return ROLES.has(resource.resource) || BINDINGS.has(resource.resource);
  }

  async mutate(request: AdmissionRequest): Promise<void> {
    const { object, oldObject, resource, user } = request;
    if (object === undefined || user.groups.includes(SUPERUSER_GROUP)) return;
    if (oldObject !== undefined && changesOnlyCollection(object, oldObject)) return;
    if (ROLES.has(resource.resource)) await this.#checkRole(request, object);
    else await this.#checkBinding(request, object);
  }

  async #checkRole(request: AdmissionRequest, role: KubernetesObject): Promise<void> {
    const { resource, user, namespace, oldObject } = request;
    // The name is the path's, and that of a POST has none.
    const name = request.verb === "create" ? "" : request.name;
    if (await this.#may(user, { verb: "escalate", resource: resource.resource, namespace, name })) return;
    await this.#catchUp();
    this.#requireHeld(request, rulesOfRole(role));
    if (!aggregates(role) && !(oldObject !== undefined && aggregates(oldObject))) return;
    // Aggregation can gather anything, and can keep others from tightening a role.
    if (this.#missing(request, EVERYTHING).length === 0) return;
    const why = "must have cluster-admin privileges to use the aggregationRule";
    throw forbiddenAccess(resource, role.metadata.name ?? "", why);
  }

  async #checkBinding(request: AdmissionRequest, binding: KubernetesObject): Promise<void> {
    const { user, namespace } = request;
    const ref = objectIn(binding, "roleRef");
    const kind = stringIn(ref, "kind");
    const name = stringIn(ref, "name");
    const resource = kind === "Role" ? "roles" : "clusterroles";
    if (await this.#may(user, { verb: "bind", resource, namespace, name })) return;
    if (kind !== "ClusterRole" && (kind !== "Role" || namespace === "")) {
      throw badRequest(`unsupported role reference kind: ${goQuote(kind)}`);
    }
    if (name === "") throw badRequest("roleRef.name is required");
    await this.#catchUp();
    const rules = this.#rbac.findRoleRules(kind, namespace, name);
    // Compat: kube-apiserver names the role, but as a resource of the binding's type.
    if (rules === undefined) throw notFound(request.resource, name);
    this.#requireHeld(request, rules);
  }

  /**
   * Safety: kube-apiserver reads these rules from the store. A client that writes a role and then binds it
   * may reach another member or API worker, whose cache has no such role yet, or its former rules.
   */
  async #catchUp(): Promise<void> {
    const stores = this.#stores;
    await Promise.all(
      [...ROLES, ...BINDINGS].map((name) => stores.latest(stores.store(GROUP, name).resource)),
    );
  }

  async #may(
    user: UserInfo,
    wanted: Pick<AccessAttributes, "verb" | "resource" | "namespace" | "name">,
  ): Promise<boolean> {
    const whole = { isResource: true, group: GROUP, version: "*", subresource: "", path: "", ...wanted };
    return (await this.#authorizer.authorize(user, whole)).decision === "allow";
  }

  #missing({ user, namespace }: AdmissionRequest, rules: readonly PolicyRule[]): string[] {
    return missingPermissions(this.#rbac.heldRules(user, namespace).rules, rules);
  }

  #requireHeld(request: AdmissionRequest, rules: readonly PolicyRule[]): void {
    const lacking = this.#missing(request, rules);
    if (lacking.length === 0) return;
    const { user, namespace, resource, object } = request;
    const { missing } = this.#rbac.heldRules(user, namespace);
    const who = `user ${goQuote(user.name)} (groups=[${user.groups.map(goQuote).join(" ")}])`;
    const unresolved = missing === "" ? "" : `; resolution errors: [${missing}]`;
    const what = `is attempting to grant RBAC permissions not currently held:\n${lacking.join("\n")}`;
    throw forbiddenAccess(resource, object!.metadata.name ?? "", `${who} ${what}${unresolved}`);
  }
}

function aggregates(role: KubernetesObject): boolean {
  return objectsIn(objectIn(role, "aggregationRule"), "clusterRoleSelectors").length > 0;
}

/** Whether only fields that the garbage collector writes have changed; those updates are always allowed. */
export function changesOnlyCollection(next: KubernetesObject, current: KubernetesObject): boolean {
  return jsonEqual(withoutCollection(next), withoutCollection(current));
}

function withoutCollection(object: KubernetesObject): unknown {
  const { ownerReferences, finalizers, selfLink, managedFields, resourceVersion, ...kept } =
    object.metadata as KubernetesObject["metadata"] & { managedFields?: unknown };
  return { ...object, metadata: kept };
}
