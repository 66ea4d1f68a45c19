/**
 * An API server on an external etcd (--etcd-servers) instead of a replica of its own. It keeps nothing on
 * disk but the certificates that it was not given; any number of them run side by side, and one of them runs
 * the controllers.
 */
import { SystemClock } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import { listenKvSocket } from "@quorate/replica/kv-socket";
import { ETCD_FLAGS } from "@quorate/store-server/external-etcd";
import { placeSocket } from "../workers/workers-plan.ts";
import {
  checkSecurePort,
  identityOf,
  readCredentials,
  SETTLE_MS,
  serveMemberApi,
  untilStoreResponds,
} from "./member-api.ts";
import { asLog, type Logger } from "./member-log.ts";
import type { MemberOptions } from "./member-options.ts";
import { openObjectEtcd, openOverrideStores } from "./override-stores.ts";
import type { RunningApi } from "./serve-api.ts";
import type { MemberHooks, RunningMember } from "./start-member.ts";
import { stopOpeningApi } from "./stop-opening-api.ts";
import { StoreElection } from "./store-election.ts";

/** Below the prefix, so that an etcd user limited to the prefix can take part in the leader election. */
const LEADER_KEY = "/quorate/controllers-leader";

function openElection(options: MemberOptions, kv: Kv, log: Logger): StoreElection {
  return new StoreElection({
    kv,
    clock: new SystemClock(),
    log: asLog(log),
    key: options.apiServer.keyPrefix + LEADER_KEY,
    identity: identityOf(options),
  });
}

/** The connection to the etcd, for the processes that serve the API: they share its watch. */
async function shareKv(kv: Kv) {
  const place = placeSocket();
  return { place, server: await listenKvSocket(kv, place) };
}

/** Begins to serve; it is ready once the etcd responds. `options.externalStore` is given. */
export async function startExternalMember(
  options: MemberOptions,
  { log, leaderChanged }: MemberHooks,
): Promise<RunningMember> {
  const credentials = await readCredentials(options);
  await checkSecurePort(options);
  const failure = Promise.withResolvers<Error>();
  const kv = await openObjectEtcd(
    options.externalStore!,
    ETCD_FLAGS.servers,
    options.apiServer.keyPrefix,
    log,
    failure.resolve,
  );
  const overrides = await openOverrideStores(options, log);
  const shared = options.apiWorkers > 1 ? await shareKv(kv) : undefined;
  const givenUp = new AbortController();
  let election: StoreElection | undefined;
  const open = async (): Promise<RunningApi> => {
    const servers = options.externalStore!.servers.join(", ");
    await untilStoreResponds(kv, () => log.warn(`no response from --etcd-servers ${servers} yet`));
    await overrides.untilResponding(kv);
    givenUp.signal.throwIfAborted();
    const leadership = openElection(options, kv, log);
    election = leadership;
    leadership.onChange(() => leaderChanged(leadership.isLeader ? options.name : undefined));
    const api = await serveMemberApi(options, credentials, log, {
      kv,
      overrides,
      leadership,
      namespaceSettleMs: SETTLE_MS,
      hasPeers: true,
      workers: shared && { socket: shared.place, signal: givenUp.signal },
    });
    // Safety: a member that can't load its caches, as without its KMS plugin, would keep the others from
    // running the controllers.
    leadership.start();
    return api;
  };
  const opening = open();
  return {
    get leader() {
      return election?.isLeader ? options.name : undefined;
    },
    ended: Promise.race([
      failure.promise,
      overrides.failed,
      opening.then(
        (api) => api.server.ended,
        (error: Error) => error,
      ),
    ]),
    untilReady: async () => {
      await (await opening).bootstrapped();
    },
    stop: async () => {
      await stopOpeningApi(opening, givenUp);
      await election?.stop();
      await shared?.server.close();
      await overrides.close();
      await kv.close();
    },
  };
}
