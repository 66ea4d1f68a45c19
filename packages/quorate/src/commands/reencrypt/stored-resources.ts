/** The stored resources that match names in the syntax of an EncryptionConfiguration. */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { type JsonObject, listIn, objectIn, objectsIn, stringIn, stringsIn } from "@quorate/object";

/** One resource, and where its objects are listed. */
export interface StoredResource {
  /** `secrets`, `deployments.apps`. */
  readonly name: string;
  /** `/api/v1`, `/apis/apps/v1`. */
  readonly root: string;
  readonly resource: string;
}

/** They expire within an hour, and a rewrite would extend their TTL. */
const EXPIRING: ReadonlySet<string> = new Set(["events"]);

/**
 * `wanted`: `secrets`, `deployments.apps`, `*.apps`, `*.` (the core group); none for all. Rejects with
 * BAD_FLAGS for a name that fits nothing.
 */
export async function storedResources(
  client: ApiClient,
  wanted: readonly string[],
  signal: AbortSignal,
): Promise<readonly StoredResource[]> {
  const groups = objectsIn(await client.get("/apis", signal), "groups");
  const versions = [
    { group: "", root: "/api/v1" },
    ...groups.map((group) => ({
      group: stringIn(group, "name"),
      root: `/apis/${stringIn(objectIn(group, "preferredVersion"), "groupVersion")}`,
    })),
  ];
  const lists = await Promise.all(
    versions.map(async ({ group, root }) => {
      const found = objectsIn(await client.get(root, signal), "resources").filter(isRewritable);
      return found.map((entry): StoredResource => {
        const resource = stringIn(entry, "name");
        return { root, resource, name: group === "" ? resource : `${resource}.${group}` };
      });
    }),
  );
  // Events of both groups are the same objects.
  const all = lists.flat().filter(({ name }) => name !== "events.events.k8s.io");
  if (wanted.length === 0) return all.filter(({ name }) => !EXPIRING.has(name));
  const unknown = wanted.find((pattern) => !all.some((one) => fits(one, pattern)));
  if (unknown !== undefined) {
    const hint = "name it as the encryption configuration does, like secrets or deployments.apps";
    throw new CodedError("BAD_FLAGS", `the server stores no resource ${JSON.stringify(unknown)}: ${hint}`);
  }
  return all.filter((one) => wanted.some((pattern) => fits(one, pattern)));
}

function isRewritable(entry: JsonObject): boolean {
  const verbs = stringsIn(entry, "verbs");
  const isWhole = !stringIn(entry, "name").includes("/") && listIn(entry, "verbs").length > 0;
  return isWhole && verbs.includes("list") && verbs.includes("patch");
}

function fits({ name, root }: StoredResource, pattern: string): boolean {
  if (pattern === "*.*" || pattern === "*") return !EXPIRING.has(name);
  if (pattern === "*.") return root === "/api/v1" && !EXPIRING.has(name);
  if (pattern.startsWith("*.")) return name.slice(name.indexOf(".") + 1) === pattern.slice(2);
  return name === pattern;
}
