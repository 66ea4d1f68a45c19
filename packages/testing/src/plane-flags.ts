/** The option `flags`: flags of `quorate serve`, on top of the other options of a test control plane. */
import { CodedError } from "@quorate/base";
import { parseInMemoryFlags, readInMemoryFlags } from "@quorate/server/read-in-memory-flags";
import type { ServedApiFlags } from "@quorate/server/read-served-api";
import type { ServeApiOptions } from "@quorate/server/serve-api";
import { warnerOf } from "./check-names.ts";
import type { ControlPlaneOptions } from "./plane.ts";
import { ISSUER, type PlaneKeys } from "./plane-keys.ts";

/** Parsed flags. */
export interface PlaneFlags {
  /** The options, with those that a flag sets. */
  readonly options: ControlPlaneOptions;
  /** The settings of the API server. */
  read(keys: PlaneKeys, served: ServedApiFlags): Promise<Partial<ServeApiOptions>>;
}

/** Throws BAD_FLAGS that names the flag. A flag overrides the option of the same meaning; lists add up. */
export function parsePlaneFlags(options: ControlPlaneOptions): PlaneFlags {
  const { flags: args, controllers, disabledAdmission = [], proxyToLoopback } = options;
  if (!Array.isArray(args) || args.some((arg) => typeof arg !== "string")) {
    throw new CodedError("BAD_FLAGS", 'flags must be a list of strings, as ["--event-ttl=5m"]');
  }
  const { flags, given } = parseInMemoryFlags([
    ...disabledAdmission.map((name) => `--disable-admission-plugins=${name}`),
    ...(controllers ?? []).map((name) => `--controllers=${name}`),
    ...(proxyToLoopback ? ["--proxy-to-loopback=true"] : []),
    ...(options.nodes ? ["--proxy-to-loopback-kubelets=true", "--proxy-through-kubelets=true"] : []),
    // Tests read the history with `asOf`.
    "--etcd-compaction-interval=0",
    ...args,
  ]);
  const own = {
    ...flags,
    ...(!given.has("--service-account-issuer") && { serviceAccountIssuer: [ISSUER] }),
    ...(!given.has("--controllers") && controllers && { controllers: [] }),
  };
  return {
    options: {
      ...options,
      ...(given.has("--bind-address") && { host: flags.bindAddress }),
      ...(given.has("--secure-port") && { port: flags.securePort }),
      ...(given.has("--service-cluster-ip-range") && { serviceRanges: flags.serviceClusterIpRange }),
    },
    read: (keys, served) => readInMemoryFlags(own, { ...keys.settings, served, warn: warnerOf(options) }),
  };
}
