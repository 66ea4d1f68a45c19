/** Resolves a name like `deploy` or `certificates.cert-manager.io` through discovery, as kubectl does. */
import { CodedError } from "@quorate/base";
import { fieldOf, objectsIn, stringIn } from "@quorate/object";
import type { ApiClient } from "./api-client.ts";

/** A resource that is served. */
export interface FoundResource {
  /** `/api/v1`, `/apis/apps/v1`. */
  readonly root: string;
  readonly plural: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
}

/** The Accept header for discovery of all groups in one response. */
export const AGGREGATED_DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Rejects with NO_SUCH_RESOURCE. The first group that matches wins, starting with the core group. */
export async function findResource(
  client: ApiClient,
  word: string,
  signal: AbortSignal,
): Promise<FoundResource> {
  const [name = "", ...rest] = word.toLowerCase().split(".");
  const wantedGroup = rest.join(".");
  for (const place of ["/api", "/apis"]) {
    for (const group of objectsIn(await client.get(place, signal, AGGREGATED_DISCOVERY), "items")) {
      const groupName = stringIn(fieldOf(group, "metadata"), "name");
      if (wantedGroup !== "" && wantedGroup !== groupName) continue;
      for (const version of objectsIn(group, "versions")) {
        const resource = objectsIn(version, "resources").find((one) => namesOf(one).includes(name));
        if (resource === undefined) continue;
        const group = groupName === "" ? place : `${place}/${groupName}`;
        return {
          root: `${group}/${stringIn(version, "version")}`,
          plural: stringIn(resource, "resource"),
          kind: stringIn(fieldOf(resource, "responseKind"), "kind"),
          isNamespaced: stringIn(resource, "scope") === "Namespaced",
        };
      }
    }
  }
  throw new CodedError(
    "NO_SUCH_RESOURCE",
    `the server has no resource "${word}": kubectl api-resources lists them`,
  );
}

function namesOf(resource: unknown): readonly string[] {
  const shortNames = fieldOf(resource, "shortNames");
  return [
    stringIn(resource, "resource"),
    stringIn(resource, "singularResource"),
    stringIn(fieldOf(resource, "responseKind"), "kind").toLowerCase(),
    ...(Array.isArray(shortNames) ? (shortNames as string[]) : []),
  ];
}
