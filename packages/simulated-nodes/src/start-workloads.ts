/**
 * The workload controllers and the scheduler, for clusters without kube-controller-manager and
 * kube-scheduler. Like those they are API clients, so admission, quotas and policies apply to them. They
 * share their caches, and each writes under its own name.
 */
import { type Log, lookupTable, messageOf, SystemClock } from "@quorate/base";
import { type ApiClient, type ApiEndpoint, Reflector } from "@quorate/client";
import { openApiClient, openControllerClient } from "./open-api-client.ts";
import { autoscalerController } from "./workloads/autoscalers.ts";
import { cronJobController } from "./workloads/cron-jobs.ts";
import { daemonSetController } from "./workloads/daemon-sets.ts";
import { deploymentController } from "./workloads/deployments.ts";
import { disruptionController } from "./workloads/disruption-budgets.ts";
import { endpointSliceController, endpointsController } from "./workloads/endpoint-slices.ts";
import { jobController } from "./workloads/jobs.ts";
import { loadBalancerController } from "./workloads/load-balancers.ts";
import { NodeLifecycleController } from "./workloads/node-lifecycle.ts";
import { ObjectCache } from "./workloads/object-cache.ts";
import { PodScheduler } from "./workloads/pod-scheduler.ts";
import { replicaSetController } from "./workloads/replica-sets.ts";
import { statefulSetController } from "./workloads/stateful-sets.ts";
import { ensureDefaultClass, externalProvisioner, VolumeBinder } from "./workloads/volume-binder.ts";
import { watchLeaseHolder } from "./workloads/watch-lease-holder.ts";

const PREFIXES = {
  pods: "/api/v1",
  nodes: "/api/v1",
  namespaces: "/api/v1",
  services: "/api/v1",
  endpoints: "/api/v1",
  replicationcontrollers: "/api/v1",
  persistentvolumeclaims: "/api/v1",
  persistentvolumes: "/api/v1",
  replicasets: "/apis/apps/v1",
  deployments: "/apis/apps/v1",
  statefulsets: "/apis/apps/v1",
  daemonsets: "/apis/apps/v1",
  controllerrevisions: "/apis/apps/v1",
  jobs: "/apis/batch/v1",
  cronjobs: "/apis/batch/v1",
  horizontalpodautoscalers: "/apis/autoscaling/v2",
  leases: "/apis/coordination.k8s.io/v1",
  poddisruptionbudgets: "/apis/policy/v1",
  storageclasses: "/apis/storage.k8s.io/v1",
  endpointslices: "/apis/discovery.k8s.io/v1",
} as const;

/** The shared cache of a resource, writing as one controller. */
type Caches = (resource: keyof typeof PREFIXES) => ObjectCache;
type Start = (of: Caches, log: Log, api: ApiClient) => Running;
/** By the name that each writes under. */
type Controllers = Readonly<Record<string, Start>>;

const SCALABLE = [
  ["ReplicaSet", "replicasets"],
  ["Deployment", "deployments"],
  ["StatefulSet", "statefulsets"],
  ["ReplicationController", "replicationcontrollers"],
] as const;

/** What kube-controller-manager and kube-scheduler do, by their names for it. */
const CONTROLLERS: Controllers = lookupTable<Start>({
  "node-lifecycle-controller": (of, log) => new NodeLifecycleController(of("nodes"), of("leases"), log),
  "default-scheduler": (of, log, api) => {
    const [claims, namespaces] = [of("persistentvolumeclaims"), of("namespaces")];
    return new PodScheduler(api, { pods: of("pods"), nodes: of("nodes"), claims, namespaces }, log);
  },
  "persistentvolume-binder-controller": (of, log, api) => {
    const [claims, volumes] = [of("persistentvolumeclaims"), of("persistentvolumes")];
    return new VolumeBinder(api, { claims, volumes, classes: of("storageclasses"), pods: of("pods") }, log);
  },
  "replicaset-controller": (of, log) =>
    replicaSetController("ReplicaSet", of("replicasets"), of("pods"), log),
  "replicationcontroller-controller": (of, log) =>
    replicaSetController("ReplicationController", of("replicationcontrollers"), of("pods"), log),
  "deployment-controller": (of, log) =>
    deploymentController(of("deployments"), of("replicasets"), of("pods"), log),
  "job-controller": (of, log) => jobController(of("jobs"), of("pods"), log),
  "cronjob-controller": (of, log) => cronJobController(of("cronjobs"), of("jobs"), log),
  "daemonset-controller": (of, log) => {
    const [sets, revisions] = [of("daemonsets"), of("controllerrevisions")];
    return daemonSetController({ sets, pods: of("pods"), nodes: of("nodes"), revisions }, log);
  },
  "statefulset-controller": (of, log) => {
    const [claims, revisions] = [of("persistentvolumeclaims"), of("controllerrevisions")];
    return statefulSetController({ sets: of("statefulsets"), pods: of("pods"), claims, revisions }, log);
  },
  "disruption-controller": (of, log) => {
    const workloads = SCALABLE.map(([, resource]) => of(resource));
    return disruptionController(of("poddisruptionbudgets"), of("pods"), workloads, log);
  },
  "horizontal-pod-autoscaler-controller": (of, log) => {
    const targets = new Map(SCALABLE.map(([kind, resource]) => [kind, of(resource)]));
    return autoscalerController(of("horizontalpodautoscalers"), targets, log);
  },
  "endpointslice-controller": (of, log) =>
    endpointSliceController(of("services"), of("endpointslices"), of("pods"), log),
  "endpoints-controller": (of, log) => endpointsController(of("services"), of("endpoints"), of("pods"), log),
  "service-lb-controller": (of, log) => loadBalancerController(of("services"), log),
});

/** What a cloud provider and a storage driver add to a kube-controller-manager. */
const INFRASTRUCTURE: Controllers = lookupTable<Start>({
  "service-lb-controller": CONTROLLERS["service-lb-controller"]!,
  "volume-provisioner": (of, log) =>
    externalProvisioner(of("persistentvolumeclaims"), of("persistentvolumes"), of("storageclasses"), log),
});

/** Beside a kube-controller-manager that the user runs. The scheduler follows kube-scheduler's own Lease. */
const BESIDE_MANAGER: Controllers = lookupTable<Start>({
  ...INFRASTRUCTURE,
  "default-scheduler": CONTROLLERS["default-scheduler"]!,
});

const MANAGER_LEASE =
  "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases" +
  "?fieldSelector=metadata.name%3Dkube-controller-manager";

interface Running {
  stop(): Promise<void>;
}

/**
 * Run them once per cluster: they have no leader election. `ready` never rejects. With `realControllers`,
 * beside kube-controller-manager and kube-scheduler, only volumes and load balancers are simulated.
 */
export function startWorkloads(
  access: ApiEndpoint,
  log: Log,
  { realControllers = false } = {},
): { ready: Promise<void>; stop(): Promise<void> } {
  const shared = openApiClient(access, "quorate-workloads");
  const start = (table: Controllers) => startControllers(table, access, shared, log);
  const running = realControllers ? start(INFRASTRUCTURE) : followManager(shared, log, start);
  return {
    ready: ensureDefaultClass(shared).catch((error: unknown) => {
      log("warn", "failed to create the default StorageClass", { why: messageOf(error) });
    }),
    stop: async () => {
      await running.stop();
      shared.close();
    },
  };
}

/**
 * Safety: kube-controller-manager hashes templates differently. If both ran, each would replace the other's
 * pods for ever.
 */
function followManager(api: ApiClient, log: Log, start: (table: Controllers) => Running): Running {
  let running: Promise<Running | undefined> = Promise.resolve(undefined);
  let isStopped = false;
  const changed = (isHeld: boolean) => {
    running = running.then(async (before) => {
      await before?.stop();
      if (isStopped) return undefined;
      if (isHeld) log("info", "kube-controller-manager holds its Lease: pausing the workload controllers");
      else if (before)
        log("info", "kube-controller-manager no longer holds its Lease: resuming the controllers");
      return start(isHeld ? BESIDE_MANAGER : CONTROLLERS);
    });
  };
  const watch = new Reflector(
    { api, log, path: MANAGER_LEASE },
    watchLeaseHolder(new SystemClock(), changed),
  );
  return {
    stop: async () => {
      isStopped = true;
      watch.stop();
      changed(false);
      await running;
    },
  };
}

/** The caches watch through `shared`. */
function startControllers(table: Controllers, access: ApiEndpoint, shared: ApiClient, log: Log): Running {
  const clients: ApiClient[] = [];
  const caches = new Map<string, ObjectCache>();
  const controllers = Object.entries(table).map(([name, start]) => {
    const api = openControllerClient(access, name);
    clients.push(api);
    const used: ObjectCache[] = [];
    const of: Caches = (resource) => {
      const cache =
        caches.get(resource) ?? ObjectCache.watch(shared, { prefix: PREFIXES[resource], resource }, log);
      caches.set(resource, cache);
      used.push(cache);
      return cache.writingAs(api, name, used);
    };
    return start(of, log, api);
  });
  return {
    stop: async () => {
      for (const cache of caches.values()) cache.stop();
      await Promise.all(controllers.map((controller) => controller.stop()));
      for (const client of clients) client.close();
    },
  };
}
