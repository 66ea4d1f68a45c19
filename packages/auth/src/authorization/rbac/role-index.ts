/**
 * An index of RBAC bindings by subject, so that a decision checks the bindings of one user and no others.
 *
 *   RoleBinding dev/edit: group devs, account dev/robot -> Role dev/writer
 *     groups  devs                           dev -> { that binding's grant to the group }
 *     users   system:serviceaccount:dev:robot  dev -> { its grant to the service account }
 *
 * Bindings point at a slot of their role, which is filled and emptied as the role comes and goes.
 */
import { type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { UserInfo } from "../../authentication/user-info.ts";
import { serviceAccountUser } from "../../tokens/service-account-tokens.ts";
import type { AuthorizationResult } from "../authorizer.ts";
import { type PolicyRule, rulesOfRole } from "./policy-rule.ts";

/** A role that exists, or that bindings wait for. */
interface RoleSlot {
  /** undefined while there is no such role. */
  rules: readonly PolicyRule[] | undefined;
  bindings: number;
}

/** What a binding gives to one of its subjects. */
export interface Grant {
  readonly binding: Binding;
  /** The shared result where one of its rules allows. */
  readonly result: AuthorizationResult;
}

/** A RoleBinding, or a ClusterRoleBinding where the namespace is "". */
export interface Binding {
  readonly roleKind: string;
  readonly roleName: string;
  readonly role: Readonly<RoleSlot>;
}

interface Placed {
  readonly slotKey: string;
  readonly grants: readonly { readonly holders: Holders; readonly holder: string; readonly grant: Grant }[];
  readonly namespace: string;
}

/** By name of the user or group, then by namespace. */
type Holders = Map<string, Map<string, Set<Grant>>>;

const NO_GRANTS: ReadonlySet<Grant> = new Set();

/** Roles and bindings as last reported by the informers; synchronous. */
export class RoleIndex {
  readonly #users: Holders = new Map();
  readonly #groups: Holders = new Map();
  readonly #roles = new Map<string, RoleSlot>();
  readonly #bindings = new Map<string, Placed>();

  /** Whether there is no binding at all, as before a cluster's first roles are created. */
  get isEmpty(): boolean {
    return this.#bindings.size === 0;
  }

  /** The rules of a role (`namespace` "": a ClusterRole); undefined where there is none. */
  findRules(namespace: string, name: string): readonly PolicyRule[] | undefined {
    return this.#roles.get(`${namespace}/${name}`)?.rules;
  }

  setRole(role: KubernetesObject): void {
    this.#slot(roleKey(role)).rules = rulesOfRole(role);
  }

  removeRole(key: string): void {
    const slot = this.#roles.get(key);
    if (slot === undefined) return;
    slot.rules = undefined;
    if (slot.bindings === 0) this.#roles.delete(key);
  }

  setBinding(object: KubernetesObject): void {
    const key = roleKey(object);
    this.removeBinding(key);
    const namespace = object.metadata.namespace ?? "";
    const ref = objectIn(object, "roleRef");
    const roleKind = stringIn(ref, "kind");
    const roleName = stringIn(ref, "name");
    const slotKey = `${roleKind === "Role" ? namespace : ""}/${roleName}`;
    const role = this.#slot(slotKey);
    role.bindings++;
    const binding: Binding = { roleKind, roleName, role };
    const source = `${sourceText(object)} of ${roleKind} ${JSON.stringify(roleName)}`;
    const grants: Placed["grants"][number][] = [];
    for (const subject of objectsIn(object, "subjects")) {
      const held = this.#holderOf(subject, namespace);
      if (held === undefined) continue;
      const reason = `RBAC: allowed by ${source} to ${held.text}`;
      const grant: Grant = { binding, result: Object.freeze({ decision: "allow", reason }) };
      grantsIn(held.holders, held.holder, namespace).add(grant);
      grants.push({ holders: held.holders, holder: held.holder, grant });
    }
    this.#bindings.set(key, { slotKey, grants, namespace });
  }

  removeBinding(key: string): void {
    const placed = this.#bindings.get(key);
    if (placed === undefined) return;
    this.#bindings.delete(key);
    for (const { holders, holder, grant } of placed.grants) {
      const byNamespace = holders.get(holder)!;
      const grants = byNamespace.get(placed.namespace)!;
      grants.delete(grant);
      if (grants.size > 0) continue;
      byNamespace.delete(placed.namespace);
      if (byNamespace.size === 0) holders.delete(holder);
    }
    const slot = this.#roles.get(placed.slotKey)!;
    slot.bindings--;
    if (slot.bindings === 0 && slot.rules === undefined) this.#roles.delete(placed.slotKey);
  }

  /**
   * Calls `visit` with what the user holds in a namespace ("": in the whole cluster) until it returns true. A
   * binding that names the user twice is visited twice.
   */
  visit(user: UserInfo, namespace: string, visit: (grant: Grant) => boolean): boolean {
    for (const grant of this.#users.get(user.name)?.get(namespace) ?? NO_GRANTS) {
      if (visit(grant)) return true;
    }
    for (const group of user.groups) {
      for (const grant of this.#groups.get(group)?.get(namespace) ?? NO_GRANTS) {
        if (visit(grant)) return true;
      }
    }
    return false;
  }

  #slot(key: string): RoleSlot {
    let slot = this.#roles.get(key);
    if (slot === undefined) {
      slot = { rules: undefined, bindings: 0 };
      this.#roles.set(key, slot);
    }
    return slot;
  }

  #holderOf(
    subject: unknown,
    bindingNamespace: string,
  ): { readonly holders: Holders; readonly holder: string; readonly text: string } | undefined {
    const kind = stringIn(subject, "kind");
    const name = stringIn(subject, "name");
    const text = `${kind} ${JSON.stringify(name)}`;
    if (kind === "User") return { holders: this.#users, holder: name, text };
    if (kind === "Group") return { holders: this.#groups, holder: name, text };
    const namespace = stringIn(subject, "namespace") || bindingNamespace;
    if (kind !== "ServiceAccount" || namespace === "") return undefined;
    const holder = serviceAccountUser(namespace, name);
    return { holders: this.#users, holder, text: `${kind} ${JSON.stringify(`${name}/${namespace}`)}` };
  }
}

/** `namespace/name` of a role or binding; the namespace is empty for those of the cluster. */
function roleKey({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ""}/${metadata.name}`;
}

function grantsIn(holders: Holders, holder: string, namespace: string): Set<Grant> {
  let byNamespace = holders.get(holder);
  if (byNamespace === undefined) {
    byNamespace = new Map();
    holders.set(holder, byNamespace);
  }
  let grants = byNamespace.get(namespace);
  if (grants === undefined) {
    grants = new Set();
    byNamespace.set(namespace, grants);
  }
  return grants;
}

function sourceText({ metadata }: KubernetesObject): string {
  const { namespace = "", name } = metadata;
  if (namespace === "") return `ClusterRoleBinding ${JSON.stringify(name)}`;
  return `RoleBinding ${JSON.stringify(`${name}/${namespace}`)}`;
}
