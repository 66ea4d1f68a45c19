/**
 * The connections of a member to the stores of --etcd-servers-overrides. They use the certificates of
 * --etcd-servers, as in kube-apiserver. API workers share them over one socket each.
 */
import { CodedError, prefixEnd } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import { STORE_DEFAULTS } from "@quorate/registry/store-defaults";
import { listenKvSocket } from "@quorate/replica/kv-socket";
import { ETCD_FLAGS, type ExternalEtcd, openExternalEtcd } from "@quorate/store-server/external-etcd";
import { placeSocket } from "../workers/workers-plan.ts";
import { type OverrideConnections, untilStoreResponds } from "./member-api.ts";
import type { Logger } from "./member-log.ts";
import type { MemberOptions } from "./member-options.ts";

/** As kube-apiserver's probe of etcd. */
const PROBE_KEY = "/health";
/** Below the prefix, since one watch covers all of it, and outside of every resource's key range. */
const PROGRESS_KEY = "/quorate/watch-progress";
const FLAG = "--etcd-servers-overrides";

/**
 * A client of an etcd that holds objects. `flag` names its servers in errors. `failed` must end the member:
 * its caches hold objects and revisions that the store no longer has.
 */
export function openObjectEtcd(
  etcd: ExternalEtcd,
  flag: string,
  keyPrefix: string,
  log: Logger,
  failed: (reason: Error) => void,
): Promise<Kv> {
  return openExternalEtcd(
    etcd,
    { ...ETCD_FLAGS, servers: flag },
    {
      note: (line) => log.info({ part: "etcd" }, line),
      barrierKey: keyPrefix + PROBE_KEY,
      progressKey: keyPrefix + PROGRESS_KEY,
      replaced: ({ message }) =>
        failed(new CodedError("STORE_REPLACED", `${flag}: ${message}; start this member again to load it`)),
    },
  );
}

/** Checks the certificates and URLs; connects only at the first call. */
export async function openOverrideStores(options: MemberOptions, log: Logger): Promise<OverrideConnections> {
  const { storeOverrides = [], apiWorkers } = options;
  const { keyPrefix } = options.apiServer;
  const failure = Promise.withResolvers<Error>();
  const stores = await Promise.all(
    storeOverrides.map(async (override) => ({
      ...override,
      kv: await openObjectEtcd(override, FLAG, keyPrefix, log, failure.resolve),
    })),
  );
  const listeners = await Promise.all(
    (apiWorkers > 1 ? stores : []).map(async ({ kv, keyPrefixes }) => {
      const socket = placeSocket();
      return { shared: { socket, keyPrefixes }, server: await listenKvSocket(kv, socket) };
    }),
  );
  return {
    stores,
    failed: failure.promise,
    shared: listeners.map(({ shared }) => shared),
    untilResponding: async (main) => {
      for (const { kv, servers, resources, keyPrefixes } of stores) {
        await untilStoreResponds(kv, () => log.warn(`no response from ${FLAG} ${servers.join(";")} yet`));
        log.info(
          { servers, resources },
          "snapshots and backups of the main store do not cover this override",
        );
        for (const [index, prefix] of keyPrefixes.entries()) {
          const count = await countKeys(main, keyPrefix + prefix.slice(STORE_DEFAULTS.root.length));
          if (count === 0) continue;
          log.warn(`${FLAG} moves no data: ${count} of ${resources[index]} in the main store are not served`);
        }
      }
    },
    close: async () => {
      await Promise.all(listeners.map(({ server }) => server.close()));
      await Promise.all(stores.map(({ kv }) => kv.close()));
    },
  };
}

/** 0 if the store fails: the count is only for a warning. */
function countKeys(kv: Kv, prefix: string): Promise<number> {
  const key = Buffer.from(prefix);
  return kv.range({ key, rangeEnd: prefixEnd(key), countOnly: true }).then(
    ({ count }) => count,
    () => 0,
  );
}
