/**
 * The live page's default role. RBAC has no exceptions, so it names every resource that is served:
 *
 * - No wildcard, and no subresource but pods/log: `get` on pods/exec, attach, portforward and the proxies is
 *   not reading.
 * - No Secrets: they hold tokens, among them unused login links, and a token that writes is a right to write.
 */

import type { ApiClient } from "@quorate/client";
import { AGGREGATED_DISCOVERY } from "@quorate/client/find-resource";
import { fieldOf, type JsonObject, objectsIn, stringIn, stringsIn } from "@quorate/object";

const PAGE_PATHS = [
  "/debug/api_priority_and_fairness/state",
  "/debug/client_activity",
  "/debug/slow_requests",
  "/metrics",
  "/ui/members",
];

/** The rules for the resources that the server has now. */
export async function readOnlyRules(client: ApiClient, signal: AbortSignal): Promise<JsonObject[]> {
  const rules: JsonObject[] = [
    { verbs: ["get"], nonResourceURLs: PAGE_PATHS },
    { verbs: ["get"], apiGroups: [""], resources: ["pods/log"] },
  ];
  for (const root of ["/api", "/apis"]) {
    for (const item of objectsIn(await client.get(root, signal, AGGREGATED_DISCOVERY), "items")) {
      const group = stringIn(fieldOf(item, "metadata"), "name");
      const names = objectsIn(item, "versions")
        .flatMap((version) => objectsIn(version, "resources"))
        .filter((resource) => stringsIn(resource, "verbs").includes("list"))
        .map((resource) => stringIn(resource, "resource"))
        .filter((name) => !/[*/]/.test(name) && !(group === "" && name === "secrets"));
      if (names.length === 0) continue;
      rules.push({ verbs: ["get", "list", "watch"], apiGroups: [group], resources: [...new Set(names)] });
    }
  }
  return rules;
}
