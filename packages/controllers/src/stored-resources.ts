/** All stored resources, each once, including custom resources: for controllers that process everything. */
import type { ResourceTable, SchemaRegistry, Verb } from "@quorate/schema";

/** Resources with all of `verbs`; of several versions and groups that share their objects, the first. */
export function storedResources(schema: SchemaRegistry, verbs: readonly Verb[]): ResourceTable[] {
  const seen = new Set<string>();
  const resources: ResourceTable[] = [];
  for (const resource of schema.knownResources()) {
    if (seen.has(resource.keyPrefix) || !verbs.every((verb) => resource.verbs.includes(verb))) continue;
    seen.add(resource.keyPrefix);
    resources.push(resource);
  }
  return resources;
}
