/** The bootstrap roles and bindings that depend on feature gates. */
import { readFile } from "node:fs/promises";
import type { FeatureGateName } from "@quorate/base/feature-gates";
import { type KubernetesObject, parseJson } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { PolicyRule } from "@quorate/schema/api/rbac/v1";
import { bootstrapKey, withDifferences } from "./release-objects.ts";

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

/** Turns the bootstrap objects of the default gates into those of the schema's gates. */
export async function withGatedRoles(
  defaults: readonly KubernetesObject[],
  { gates, differences }: SchemaRegistry,
): Promise<KubernetesObject[]> {
  const isMet = (needs: Needs = []) => needs.every((gate) => gates.isEnabled(gate));
  const objects = new Map(defaults.map((object) => [bootstrapKey(object), object]));
  const stored = parseJson(await readFile(FILE, "utf8")) as unknown as GatedRole[];
  for (const gated of withDifferences(stored, differences?.gatedRoles, ({ object }) =>
    bootstrapKey(object),
  )) {
    const { object, ruleGates, urlGates } = gated;
    const rules = (object.rules as PolicyRule[] | undefined)?.filter((rule, index) => {
      rule.nonResourceURLs &&= rule.nonResourceURLs.filter((url) => isMet(urlGates?.[url]));
      return isMet(ruleGates?.[index]) && rule.nonResourceURLs?.length !== 0;
    });
    if (isMet(gated.gates)) objects.set(bootstrapKey(object), rules ? { ...object, rules } : object);
    else objects.delete(bootstrapKey(object));
  }
  return [...objects.values()];
}
