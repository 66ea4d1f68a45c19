/** The stored resources that match names in the syntax of an EncryptionConfiguration. */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import { AGGREGATED_DISCOVERY } from "@quorate/client/find-resource";
import { objectsIn, stringIn, stringsIn } from "@quorate/object";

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
  // Events of both groups are the same objects.
  const all = (await discover(client, signal)).filter(({ name }) => name !== "events.events.k8s.io");
  if (wanted.length === 0) return all.filter(({ name }) => !EXPIRING.has(name));
  const unknown = wanted.find((pattern) => !all.some((one) => fits(one, pattern)));
  if (unknown !== undefined) {
    const hint = "name it as the encryption configuration does, like secrets or deployments.apps";
    throw new CodedError("BAD_FLAGS", `the server stores no resource ${JSON.stringify(unknown)}: ${hint}`);
  }
  return all.filter((one) => wanted.some((pattern) => fits(one, pattern)));
}

/**
 * Safety: every version of a group is searched. A resource that only an older version has would otherwise
 * keep its old key, and be unreadable once that is removed.
 */
async function discover(client: ApiClient, signal: AbortSignal): Promise<StoredResource[]> {
  const found = new Map<string, StoredResource>();
  for (const place of ["/api", "/apis"]) {
    // Aggregated discovery responds also while the server of an APIService does not.
    for (const entry of objectsIn(await client.get(place, signal, AGGREGATED_DISCOVERY), "items")) {
      const group = stringIn(entry.metadata, "name");
      for (const version of objectsIn(entry, "versions")) {
        const root = `${place}${group && `/${group}`}/${stringIn(version, "version")}`;
        for (const one of objectsIn(version, "resources")) {
          const resource = stringIn(one, "resource");
          const name = group === "" ? resource : `${resource}.${group}`;
          const isRewritable = ["list", "patch"].every((verb) => stringsIn(one, "verbs").includes(verb));
          if (isRewritable && !found.has(name)) found.set(name, { root, resource, name });
        }
      }
    }
  }
  return [...found.values()];
}

function fits({ name, root }: StoredResource, pattern: string): boolean {
  if (pattern === "*.*" || pattern === "*") return !EXPIRING.has(name);
  if (pattern === "*.") return root === "/api/v1" && !EXPIRING.has(name);
  if (pattern.startsWith("*.")) return name.slice(name.indexOf(".") + 1) === pattern.slice(2);
  return name === pattern;
}
