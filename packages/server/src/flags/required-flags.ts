/** What a join does not carry, although members that differ in it would serve different clusters. */
import { dirname } from "node:path";
import { propertyOf } from "./flag-rows.ts";
import type { ServeFlags } from "./serve-flags.ts";

const SAME_ON_ALL_MEMBERS = [
  "--encryption-provider-config",
  "--kubernetes-version",
  "--emulated-version",
  "--min-compatibility-version",
  "--etcd-prefix",
  "--etcd-servers-overrides",
  "--service-cluster-ip-range",
  "--service-account-issuer",
  "--service-account-signing-key-file",
  "--service-account-signing-endpoint",
  "--client-ca-file",
  "--tls-cert-file",
  "--authentication-config",
  "--authorization-config",
  "--authorization-mode",
  "--audit-policy-file",
  "--admission-control-config-file",
];

/** Those of the `given` flags that a joining member needs too; files in `pkiFolder` come with the join. */
export function requiredFlagsOf(flags: ServeFlags, given: readonly string[], pkiFolder?: string): string[] {
  return SAME_ON_ALL_MEMBERS.filter((flag) => {
    const value = flags[propertyOf(flag.slice(2)) as keyof ServeFlags];
    const isGenerated = typeof value === "string" && dirname(value) === pkiFolder && !flag.includes("config");
    return given.includes(flag) && value !== undefined && !isGenerated;
  });
}
