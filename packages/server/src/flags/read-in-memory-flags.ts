/** Reads flags of `quorate serve` for an API server with an in-memory store and generated certificates. */
import { CodedError } from "@quorate/base";
import type { ServeApiOptions } from "../member/serve-api.ts";
import { checkApiserverFlags } from "./apiserver-flags.ts";
import { readAuthenticationSettings, serviceAccountIssuerOf } from "./authentication-flags.ts";
import { parseServeArgs } from "./check-serve-args.ts";
import { controllerSettingsOf } from "./complete-flags.ts";
import { readApiServerSettings } from "./read-api-server-settings.ts";
import type { ServedApiFlags } from "./read-served-api.ts";
import { SERVE_FLAG_GROUPS, type ServeFlags } from "./serve-flags.ts";

/** The generated credentials, and the flags that the caller has from other options. */
export interface InMemoryBase extends Pick<ServeApiOptions, "access" | "serviceAccounts"> {
  readonly served: ServedApiFlags;
  readonly warn: (text: string) => void;
}

const STORE_GROUPS = /^(External etcd|Member and store)/;
const CREDENTIALS = new RegExp(
  "^--(client-ca-file|root-ca-file|cert-dir|tls-(cert-file|private-key-file|sni-cert-key)|requestheader-.*|" +
    "service-account-(key-file|signing-.*)|(proxy|kubelet)-client-.*|kubelet-certificate-authority)$",
);
const OF_PROCESS = /^--(api-workers|debug-socket-path|logging-format|log-level|v)$/;

function reject(message: string): CodedError<"BAD_FLAGS"> {
  return new CodedError("BAD_FLAGS", `flags: ${message}`);
}

function findObstacle(name: string): string | undefined {
  const storeFlags = SERVE_FLAG_GROUPS.flatMap(([heading, rows]) => (STORE_GROUPS.test(heading) ? rows : []));
  if (storeFlags.some(([syntax]) => syntax.split(" ")[0] === name)) return "keeps its data in memory";
  if (CREDENTIALS.test(name)) return "generates its own certificates and keys";
  return OF_PROCESS.test(name) ? "runs in the process that starts it" : undefined;
}

/** The parsed flags, and the long names of those that were given. Throws BAD_FLAGS. */
export function parseInMemoryFlags(args: readonly string[]): { flags: ServeFlags; given: Set<string> } {
  const parsed = parseServeArgs(args, reject);
  for (const name of parsed.given) {
    const why = findObstacle(name);
    if (why) throw reject(`${name} is not supported: a test control plane ${why}; use LocalCluster`);
  }
  return parsed;
}

/** Reads the files that the flags name. Throws BAD_FLAGS. */
export async function readInMemoryFlags(
  own: ServeFlags,
  { served, access, serviceAccounts, warn }: InMemoryBase,
): Promise<Partial<ServeApiOptions>> {
  const flags = {
    ...own,
    ...Object.fromEntries(Object.entries(served).filter(([, value]) => value !== undefined)),
    featureGates: [...(served.featureGates ?? []), ...own.featureGates],
    runtimeConfig: [...(served.runtimeConfig ?? []), ...(own.runtimeConfig ?? [])],
  };
  for (const name of checkApiserverFlags(flags)) warn(`flags: --${name} has no effect`);
  const settings = await readApiServerSettings(flags, warn);
  const authorizers = settings.access?.authorization?.authorizers ?? [];
  const allowsEverything = authorizers.some(({ type }) => type === "AlwaysAllow");
  const authentication = {
    ...(await readAuthenticationSettings(flags, { ownProxy: undefined, warn, allowsEverything })),
    requestHeader: access?.authentication?.requestHeader,
  };
  return {
    ...settings,
    ...controllerSettingsOf(flags, flags.advertiseAddress ?? "127.0.0.1"),
    access: { ...settings.access, authentication },
    serviceAccounts: serviceAccounts && { ...serviceAccounts, ...serviceAccountIssuerOf(flags) },
    shutdownDelayMs: flags.shutdownDelayDuration,
  };
}
