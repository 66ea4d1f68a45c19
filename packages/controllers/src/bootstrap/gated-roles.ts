/** The bootstrap roles and bindings that depend on feature gates. */
import { readFile } from "node:fs/promises";
import type { FeatureGateName, FeatureGates } from "@quorate/base/feature-gates";
import { type KubernetesObject, parseJson } from "@quorate/object";
import type { PolicyRule } from "@quorate/schema/api/rbac/v1";

const FILE = new URL("../generated/gated-roles.json", import.meta.url);

type Needs = readonly FeatureGateName[];

/** An object as it is with all gates enabled, and the gates that its parts need. */
interface GatedRole {
  readonly object: KubernetesObject;
  readonly gates?: Needs;
  /** By the index of the rule. */
  readonly ruleGates?: Readonly<Record<number, Needs>>;
  readonly urlGates?: Readonly<Record<string, Needs>>;
}

/** Turns the bootstrap objects of the default gates into those of `gates`. */
export async function withGatedRoles(
  defaults: readonly KubernetesObject[],
  gates: FeatureGates,
): Promise<KubernetesObject[]> {
  const keyOf = ({ kind, metadata }: KubernetesObject) => `${kind}/${metadata.namespace}/${metadata.name}`;
  const isMet = (needs: Needs = []) => needs.every((gate) => gates.isEnabled(gate));
  const objects = new Map(defaults.map((object) => [keyOf(object), object]));
  for (const gated of parseJson(await readFile(FILE, "utf8")) as unknown as GatedRole[]) {
    const { object, ruleGates, urlGates } = gated;
    const rules = (object.rules as PolicyRule[] | undefined)?.filter((_, index) => isMet(ruleGates?.[index]));
    for (const rule of rules ?? []) {
      rule.nonResourceURLs &&= rule.nonResourceURLs.filter((url) => isMet(urlGates?.[url]));
    }
    if (isMet(gated.gates)) objects.set(keyOf(object), rules ? { ...object, rules } : object);
    else objects.delete(keyOf(object));
  }
  return [...objects.values()];
}
