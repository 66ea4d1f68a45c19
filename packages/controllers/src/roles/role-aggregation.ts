/**
 * clusterrole-aggregation-controller: a ClusterRole with an aggregation rule gets the rules of all
 * ClusterRoles that its selectors match, ordered by name, without duplicates. `admin`, `edit` and `view` are
 * aggregated roles.
 */
import {
  JsonSet,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  listIn,
  objectIn,
  objectsIn,
} from "@quorate/object";
import { type ResourceStore, timeSliced } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { type ObjectSyncs, OnePass } from "../one-pass.ts";
import { changeObject } from "../write-as-server.ts";

/** The rules that an aggregating role should have. */
function aggregate(role: KubernetesObject, roles: readonly KubernetesObject[]): unknown[] {
  const rules: unknown[] = [];
  const known = new JsonSet();
  const untaken = new Set(roles.filter((other) => other.metadata.name !== role.metadata.name));
  for (const spec of objectsIn(objectIn(role, "aggregationRule"), "clusterRoleSelectors")) {
    const selector = labelSelectorFrom(spec as LabelSelectorSpec);
    for (const other of untaken) {
      if (!selector.matches(other.metadata.labels)) continue;
      untaken.delete(other);
      for (const rule of listIn(other, "rules")) if (known.add(rule)) rules.push(rule);
    }
  }
  return rules;
}

/** In any order: roles that aggregate each other would swap theirs in every pass. */
function hasSameRules(rules: readonly unknown[], wanted: readonly unknown[]): boolean {
  const known = new JsonSet();
  return (
    rules.length === wanted.length &&
    rules.every((rule) => known.add(rule)) &&
    !wanted.some((rule) => known.add(rule))
  );
}

/** Watches all ClusterRoles and writes those whose aggregated rules changed. */
export class RoleAggregation implements Controller {
  readonly name = "clusterrole-aggregation-controller";
  readonly #context: ControllerContext;
  readonly #roles: ResourceStore;
  #pass: OnePass | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#roles = context.stores.store("rbac.authorization.k8s.io", "clusterroles");
  }

  start(): void {
    this.#pass = new OnePass(this.#context, {
      name: this.name,
      stores: [this.#roles],
      pass: () => this.#listSyncs(),
      failure: "aggregated roles could not be written yet",
    });
    this.#pass.start();
  }

  async stop(): Promise<void> {
    await this.#pass?.stop();
  }

  async #listSyncs(): Promise<ObjectSyncs> {
    const { items } = await this.#roles.list({ namespace: "", resourceVersion: "0" });
    const roles: KubernetesObject[] = [];
    for await (const item of timeSliced(items)) roles.push(item.decode());
    roles.sort((a, b) => (a.metadata.name! < b.metadata.name! ? -1 : 1));
    const aggregating = roles.filter((role) => role["aggregationRule"]);
    return new Map(aggregating.map((role) => [role.metadata.name!, () => this.#sync(role, roles)]));
  }

  async #sync(role: KubernetesObject, roles: readonly KubernetesObject[]): Promise<void> {
    const rules = aggregate(role, roles);
    if (hasSameRules(listIn(role, "rules"), rules)) return;
    // Aggregation may be nested: the watch event of this write starts another pass.
    await changeObject(this.#roles, this.#context.clock, {
      namespace: "",
      name: role.metadata.name!,
      uid: role.metadata.uid!,
      manager: this.name,
      change: (current) => {
        current["rules"] = rules;
        return true;
      },
    });
  }
}
