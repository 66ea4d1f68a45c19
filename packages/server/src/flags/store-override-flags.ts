/**
 * Reads --etcd-servers-overrides as kube-apiserver does: `group/resource#url;url`, where `*` stands for the
 * rest of a group and the last entry for a resource wins. Entries with the same URLs share one store.
 */
import { CodedError } from "@quorate/base";
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import type { OverriddenResources } from "../member/member-options.ts";
import { wholeSchema } from "../member/served-schema.ts";
import type { ServeFlags } from "./serve-flags.ts";

const FLAG = "--etcd-servers-overrides";
const ENTRY = /^([^/#]*\/[^/#]*)#([^;#]+(?:;[^;#]+)*)$/;
/** Compat: kube-apiserver applies no override to these groups. Both kinds of Events follow `/events`. */
const NEVER_OVERRIDDEN = ["apiextensions.k8s.io", "apiregistration.k8s.io", "events.k8s.io"];
/** kube-apiserver's names for the allocations of Services, which are no API resources. */
const ALLOCATIONS = ["/servicenodeportallocations", "/serviceipallocations"];
const ADDRESSES = "networking.k8s.io/ipaddresses";

/** The stores other than the main one, in the order of the flag. Throws BAD_FLAGS. */
export async function readStoreOverrides(
  flags: Pick<ServeFlags, "etcdServers" | "etcdServersOverrides" | "backupUrl">,
  warn: (text: string) => void,
): Promise<OverriddenResources[]> {
  const main = storeIdOf(flags.etcdServers ?? []);
  const entries = new Map((flags.etcdServersOverrides ?? []).map(parseEntry));
  const restOfGroup = (name: string) => name.replace(/[^/]*$/, "*");
  const storeOf = (name: string) => entries.get(name) ?? entries.get(restOfGroup(name)) ?? main;
  const keyPrefixes = await builtinKeyPrefixes();
  const known = new Set([...keyPrefixes.keys(), ...ALLOCATIONS].flatMap((name) => [name, restOfGroup(name)]));
  for (const name of entries.keys()) {
    if (!known.has(name)) warn(`${FLAG} has no effect for ${name}: ${whyWithoutEffect(name)}`);
  }
  for (const name of [ADDRESSES, ...ALLOCATIONS.filter((one) => entries.has(one))]) {
    if (storeOf(name) === storeOf("/services")) continue;
    throw new CodedError(
      "BAD_FLAGS",
      `${FLAG} puts /services and ${name} in different stores, but a Service is written in one ` +
        "transaction with its IPs and node ports: give both the same servers, or override neither",
    );
  }
  const overrides = [...new Set(entries.values())]
    .filter((id) => id !== main)
    .map((id) => {
      const resources = [...keyPrefixes.keys()].filter((name) => storeOf(name) === id);
      return {
        servers: id.split(";"),
        resources,
        keyPrefixes: resources.map((name) => keyPrefixes.get(name)!),
      };
    })
    .filter(({ resources }) => resources.length > 0);
  if (flags.backupUrl && overrides.length > 0) {
    const names = overrides.flatMap(({ resources }) => resources).join(", ");
    warn(`--backup-url does not cover ${names}: back up the stores of ${FLAG} separately`);
  }
  return overrides;
}

/** Returns `group/resource` and the store's ID. */
function parseEntry(text: string): [string, string] {
  const [, name, servers] = ENTRY.exec(text.trim()) ?? [];
  if (name !== undefined && servers !== undefined) return [name, storeIdOf(servers.split(";"))];
  throw new CodedError(
    "BAD_FLAGS",
    `${FLAG} ${JSON.stringify(text)} must be like /events#https://a:2379;https://b:2379 or ` +
      "coordination.k8s.io/leases#https://c:2379",
  );
}

/** The same for the same servers in any order. */
function storeIdOf(servers: readonly string[]): string {
  return [...new Set(servers.map((url) => url.trim().replace(/\/$/, "")))].sort().join(";");
}

/** The key prefix of each resource that can be overridden, by `group/resource`. */
async function builtinKeyPrefixes(): Promise<Map<string, string>> {
  const tables = [...(await wholeSchema(DEFAULT_FEATURE_GATES)).knownResources()];
  return new Map(
    tables
      .filter((table) => table.storageVersionHash !== undefined && !NEVER_OVERRIDDEN.includes(table.group))
      .map(({ group, resource, keyPrefix }) => [`${group}/${resource}`, keyPrefix]),
  );
}

function whyWithoutEffect(name: string): string {
  if (name.startsWith("events.k8s.io/")) return "all Events are stored where /events says";
  return (
    "name a built-in resource, like /pods or apps/deployments. Custom resources, CRDs and APIServices " +
    "are always in the main store"
  );
}
