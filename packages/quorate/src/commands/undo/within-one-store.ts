/**
 * Undo on a cluster with --etcd-servers-overrides. A revision names a moment in one store only, and a backup
 * holds only the main store, so the resources of other stores are left out.
 */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import type { Past, Target } from "./past.ts";
import { type Resource, resourceName } from "./undo-api.ts";

const FLAG = "--etcd-servers-overrides";
const PATH = "/store-overrides";

/** The resources of each store but the main one, as `group/resource`. */
async function readOverrides(client: ApiClient): Promise<string[][]> {
  const { status, body } = await client.request({ path: PATH });
  if (status === 200 && Array.isArray(body)) return body as string[][];
  if (status === 404) return [];
  // Every user may read the names of the health checks.
  if (!(await client.request({ path: "/readyz?verbose" })).text.includes("etcd-override-")) return [];
  throw new CodedError("API_REFUSED", `the cluster has ${FLAG}, so undo needs get on the URL ${PATH}`);
}

/** Limits `past` to the target's store, and prints what that leaves out. */
export async function withinOneStore(
  client: ApiClient,
  { resource }: Target,
  request: { readonly from?: string | undefined; print(line: string): void },
): Promise<(past: Past) => Past> {
  const overrides = await readOverrides(client);
  if (overrides.length === 0) return (past) => past;
  const storeOf = ({ group, plural }: Resource) => {
    const name = `${group === "events.k8s.io" ? "" : group}/${plural}`;
    return overrides.find((names) => names.includes(name));
  };
  const own = storeOf(resource);
  if (own && request.from !== undefined) {
    throw new CodedError(
      "NO_HISTORY",
      `${resourceName(resource)} are not in the backup: ${FLAG} stores them elsewhere`,
    );
  }
  const others = own ? `all resources but ${own.join(", ")}` : overrides.flat().join(", ");
  request.print(`Not searched, since ${FLAG} puts them in another store: ${others}.`);
  return (past) => ({
    ...past,
    async *list(listed, namespace, revision) {
      if (storeOf(listed) === own) yield* past.list(listed, namespace, revision);
    },
  });
}
