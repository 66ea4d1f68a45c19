/** Wires a test control plane to an in-memory store, either empty or a fork of another's. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, CodedError, SystemClock, seededRandom, systemRandom } from "@quorate/base";
import { gitVersionOf } from "@quorate/base/kubernetes-version";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import { renderKubeconfig } from "@quorate/cluster-pki/kubeconfig";
import { type Leadership, selectControllers } from "@quorate/controllers";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import type { LocalKv } from "@quorate/mvcc";
import { type CacheImage, ObjectLookup } from "@quorate/registry";
import { type RunningApi, type ServeApiOptions, serveApi } from "@quorate/server/serve-api";
import { Baseline } from "./baseline.ts";
import { checkFields } from "./check-fields.ts";
import { checkFaultResource, checkWebhook, warnerOf } from "./check-names.ts";
import { IdleHint } from "./idle-hint.ts";
import { LateEvents } from "./late-events.ts";
import { leadOnceWritten } from "./lead-once-written.ts";
import { OrderedFaults } from "./ordered-faults.ts";
import type { ControlPlane, ControlPlaneOptions, FaultOptions, PlaneUser } from "./plane.ts";
import { type ClientOptions, PlaneClient } from "./plane-client.ts";
import { planeEndpoints } from "./plane-endpoints.ts";
import { issueClient, issueServer, type PlaneKeys } from "./plane-keys.ts";
import { COMPONENTS, RunningComponents } from "./running-components.ts";
import { untilSettled, workLeft } from "./until-settled.ts";
import { untilTrue } from "./until-true.ts";

/** The dependencies of a control plane; it owns the store. */
export interface PlaneDependencies {
  readonly options: ControlPlaneOptions & { readonly host: string; readonly serviceRanges: string };
  readonly keys: PlaneKeys;
  readonly kv: LocalKv;
  readonly clock: Clock;
  /** The settings that come from flags and from the options that choose the served API. */
  readonly served: Partial<ServeApiOptions>;
  readonly image?: CacheImage;
  readonly leadership?: Leadership;
  /** Writes the initial objects; `release` is the one that is served, as `v1.37.2`. */
  readonly fill?: (plane: ControlPlane, release: string) => Promise<void>;
}

/** Registers a cleanup; they run in reverse order, or at once if the stop has begun. */
type AtStop = (end: () => unknown) => void;

const WAIT_MS = 10_000;
/** Longer than the simulated nodes' controllers take to react on an idle machine. */
const NODES_QUIET_MS = 15;
/** Bound: a client that reacts to every reset with a write would keep it going forever. */
const RESET_ROUNDS_MAX = 10;

/** Resolves once it serves requests; if it rejects, nothing is left running. */
export async function openPlane(dependencies: PlaneDependencies): Promise<ControlPlane> {
  const ends: (() => unknown)[] = [() => dependencies.kv.close()];
  let stopped: Promise<void> | undefined;
  const endAll = async () => {
    for (const end of ends) await end();
  };
  const stop = () => (stopped ??= endAll());
  try {
    return await wire(dependencies, (end) => (stopped ? end() : ends.unshift(end)), stop);
  } catch (error) {
    await stop();
    throw error;
  }
}

async function wire(
  dependencies: PlaneDependencies,
  atStop: AtStop,
  stop: () => Promise<void>,
): Promise<ControlPlane> {
  const { options, keys, kv, clock } = dependencies;
  const revision = () => kv.store.revision;
  const random = seededRandom(options.seed ?? 1);
  const warn = warnerOf(options);
  const checkResource = (resource: string) => checkFaultResource(resource, api.schema, warn);
  const faults: OrderedFaults = new OrderedFaults({
    random,
    revision,
    replay: options.replay,
    checkResource,
  });
  const idle = new IdleHint(clock);
  const components = new RunningComponents();
  /** Set once the control plane is ready. */
  let baseline: Baseline | undefined;
  const api: RunningApi = await serveApi({
    ...settingsOf(dependencies),
    faults: (target) => {
      if (!isHeartbeat(target.info)) idle.used();
      components.note(target);
      return baseline && faults.source(target);
    },
    endpoints: planeEndpoints(() => baseline && plane),
  });
  atStop(() => api.stop());
  await api.bootstrapped();
  const { url } = api.server;
  const access = accessTo(url, keys, atStop, { warn, discovery: () => api.schema.groups() });
  if (dependencies.image) await deleteElectionLeases(api, access.client);
  if (options.nodes) await startNodes(dependencies, url, atStop);
  const quietMs = options.nodes ? NODES_QUIET_MS : 0;
  const lateEvents = options.nodes ? new LateEvents(kv) : undefined;
  const reset = async (): Promise<void> => {
    faults.book.clear();
    // Safety: without their Leases, the built-in controllers and scheduler would run beside them.
    const restore = () => baseline?.restore(components.leaseKeys());
    // A reconcile in flight may write once more.
    for (let round = 0; round < RESET_ROUNDS_MAX && (await restore()); round++) {
      await plane.settled();
    }
  };
  const timeoutOf = (given: { timeoutMs?: number } = {}) => {
    checkFields("option", given, { timeoutMs: 1 }, warn);
    return given.timeoutMs ?? WAIT_MS;
  };
  const plane: ControlPlane = {
    ...access,
    faults: faults.book,
    get revision() {
      return revision();
    },
    addWebhooks: async (webhooks, own = {}) => {
      checkFields("option of addWebhooks", own, { port: 1 }, warn);
      const { port = options.webhookPort } = own;
      const { addWebhooks } = await import("./add-webhooks.ts");
      await addWebhooks(plane, webhooks, {
        port,
        atStop,
        warn,
        release: releaseOf(dependencies),
        check: (hook) => checkWebhook(hook, api.schema, warn),
      });
    },
    settled: (own) => untilSettled({ revision, clock, quietMs, timeoutMs: timeoutOf(own) }),
    until: (check, own) => untilTrue(check, timeoutOf(own)),
    reset: () => lateEvents?.during(reset) ?? reset(),
    fork: async (own = {}) => {
      checkFields("option of fork", own, { seed: 1, replay: 1 }, warn);
      return openPlane(forkOf(dependencies, api, own));
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  await dependencies.fill?.(plane, releaseOf(dependencies));
  baseline = new Baseline(kv);
  idle.start(url);
  atStop(() => idle.stop());
  return plane;
}

/** Their holders are clients of the origin. The controllers of a fork would pause until they expire. */
async function deleteElectionLeases({ stores }: RunningApi, client: PlaneClient): Promise<void> {
  const objects = new ObjectLookup(stores);
  for (const name of COMPONENTS) {
    if (!(await objects.findCached("coordination.k8s.io", "leases", "kube-system", name))) continue;
    await client.request("DELETE", `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${name}`);
  }
}

function releaseOf({ served }: PlaneDependencies): string {
  return gitVersionOf(served.featureGates?.version?.release);
}

/** Simulated nodes and operators with leader election send these while no test runs. */
function isHeartbeat({ resource, verb }: { resource: string; verb: string }): boolean {
  return resource === "leases" || resource === "nodes" || verb === "watch";
}

function settingsOf(dependencies: PlaneDependencies): ServeApiOptions {
  const { options, keys, kv, clock, served, image, leadership } = dependencies;
  const { host, port = 0, serviceRanges, controllers = ["*"], log = () => {} } = options;
  return {
    ...{ ...keys.settings, kv, clock, image, log },
    leadership: leadership ?? { isLeader: true, onChange: () => () => {} },
    random: systemRandom(),
    proxying: {
      reachesLoopback: options.proxyToLoopback ?? false,
      reachesLoopbackKubelets: options.nodes !== undefined,
      throughKubelets: options.nodes !== undefined,
    },
    controllers: selectControllers(controllers),
    admission: admissionOf(options),
    namespaceSettleMs: 0,
    servesPage: true,
    deprecatedApiLog: options.deprecatedApiLog,
    ...served,
    listen: { host, port },
    serviceRanges,
  };
}

function admissionOf({ nodes, realControllers, disabledAdmission: disabled = [] }: ControlPlaneOptions) {
  if (realControllers && !nodes) throw new CodedError("BAD_FLAGS", "real controllers need at least one node");
  const warns = nodes && !realControllers && !disabled.includes("NotSimulated");
  return { disabled, enabled: warns ? ["NotSimulated"] : [] };
}

/** Safety: the store and the watch caches are copied in one turn, so that they are at the same revision. */
function forkOf(origin: PlaneDependencies, api: RunningApi, own: FaultOptions): PlaneDependencies {
  const { seed = origin.options.seed, replay } = own;
  const isSettled = workLeft(origin.clock).length === 0;
  const clock = new SystemClock();
  const kv = origin.kv.fork(clock);
  return {
    ...{ kv, clock, keys: origin.keys, served: origin.served, image: api.stores.image() },
    options: { ...origin.options, port: 0, seed, replay },
    leadership: isSettled ? leadOnceWritten(kv) : undefined,
  };
}

/** The credentials and clients of a control plane. */
function accessTo(
  url: string,
  keys: PlaneKeys,
  atStop: AtStop,
  hooks: Required<Omit<ClientOptions, "userAgent">>,
) {
  const authority = keys.authority.certificate;
  const members = [{ name: "test", endpoint: url }];
  const userOf = (credentials: CertificateFiles, user?: string): PlaneUser => {
    const client = new PlaneClient(url, authority, credentials, { ...hooks, userAgent: user });
    atStop(() => client.close());
    const kubeconfig = renderKubeconfig({ authority, admin: credentials, members, user });
    return { credentials, client, kubeconfig };
  };
  const { client, kubeconfig } = userOf(keys.admin);
  return {
    ...{ url, authority, admin: keys.admin, client, kubeconfig },
    users: Object.fromEntries(keys.users.map(([name, credentials]) => [name, userOf(credentials, name)])),
    writeKubeconfig: (file) => writeFileAtomically(file, kubeconfig, 0o600),
    issueClient: (identity) => {
      checkFields("field of issueClient", identity, { user: 1, groups: 1 }, hooks.warn);
      return issueClient(keys.authority, identity);
    },
    issueServer: (hosts = []) => issueServer(keys.authority, "test-server", hosts),
  } satisfies Partial<ControlPlane>;
}

async function startNodes(dependencies: PlaneDependencies, url: string, atStop: AtStop): Promise<void> {
  const { options, keys } = dependencies;
  const { nodes: count = 0, runCommands: runsCommands = false, realControllers, log = () => {} } = options;
  const { startLocalNodes } = await import("@quorate/local-cluster/start-local-nodes");
  const folder = await mkdtemp(join(tmpdir(), "quorate-nodes-"));
  atStop(() => rm(folder, { recursive: true, force: true }));
  const { authority } = keys;
  const nodes = await startLocalNodes({
    urls: [url],
    authority,
    count,
    folder,
    log,
    runsCommands,
    realControllers,
    version: releaseOf(dependencies),
  });
  atStop(() => nodes.stop());
}
