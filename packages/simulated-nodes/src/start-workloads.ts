/**
 * The workload controllers and the scheduler, for clusters without kube-controller-manager and
 * kube-scheduler. Like those they are API clients, so admission, quotas and policies apply to them.
 */
import { type Log, messageOf } from "@quorate/base";
import type { ApiEndpoint } from "@quorate/client";
import { openApiClient } from "./open-api-client.ts";
import { cronJobController } from "./workloads/cron-jobs.ts";
import { daemonSetController } from "./workloads/daemon-sets.ts";
import { deploymentController } from "./workloads/deployments.ts";
import { disruptionController } from "./workloads/disruption-budgets.ts";
import { endpointSliceController } from "./workloads/endpoint-slices.ts";
import { jobController } from "./workloads/jobs.ts";
import { NodeLifecycleController } from "./workloads/node-lifecycle.ts";
import { type CachedResource, ObjectCache } from "./workloads/object-cache.ts";
import { PodScheduler } from "./workloads/pod-scheduler.ts";
import { replicaSetController } from "./workloads/replica-sets.ts";
import { statefulSetController } from "./workloads/stateful-sets.ts";
import { ensureDefaultClass, VolumeBinder } from "./workloads/volume-binder.ts";

const CORE = "/api/v1";
const APPS = "/apis/apps/v1";
const BATCH = "/apis/batch/v1";

/** Run them once per cluster: they have no leader election. `ready` never rejects. */
export function startWorkloads(
  access: ApiEndpoint,
  log: Log,
): { ready: Promise<void>; stop(): Promise<void> } {
  const api = openApiClient(access);
  const caches: ObjectCache[] = [];
  const follow = (of: CachedResource): ObjectCache => {
    const cache = new ObjectCache(api, of, log);
    caches.push(cache);
    return cache;
  };
  const pods = follow({ prefix: CORE, resource: "pods" });
  const nodes = follow({ prefix: CORE, resource: "nodes" });
  const leases = follow({ prefix: "/apis/coordination.k8s.io/v1", resource: "leases" });
  const sets = follow({ prefix: APPS, resource: "replicasets" });
  const jobs = follow({ prefix: BATCH, resource: "jobs" });
  const deployments = follow({ prefix: APPS, resource: "deployments" });
  const statefulSets = follow({ prefix: APPS, resource: "statefulsets" });
  const budgets = follow({ prefix: "/apis/policy/v1", resource: "poddisruptionbudgets" });
  const claims = follow({ prefix: CORE, resource: "persistentvolumeclaims" });
  const volumes = follow({ prefix: CORE, resource: "persistentvolumes" });
  const classes = follow({ prefix: "/apis/storage.k8s.io/v1", resource: "storageclasses" });
  const controllers: readonly { stop(): Promise<void> }[] = [
    new NodeLifecycleController(nodes, leases, log),
    new PodScheduler(api, pods, nodes, claims, log),
    new VolumeBinder(api, { claims, volumes, classes, pods }, log),
    replicaSetController(sets, pods, log),
    deploymentController(deployments, sets, log),
    jobController(jobs, pods, log),
    cronJobController(follow({ prefix: BATCH, resource: "cronjobs" }), jobs, log),
    daemonSetController(follow({ prefix: APPS, resource: "daemonsets" }), pods, nodes, log),
    statefulSetController(statefulSets, pods, claims, log),
    disruptionController(budgets, pods, [sets, deployments, statefulSets], log),
    endpointSliceController(
      follow({ prefix: CORE, resource: "services" }),
      follow({ prefix: "/apis/discovery.k8s.io/v1", resource: "endpointslices" }),
      pods,
      log,
    ),
  ];
  return {
    ready: ensureDefaultClass(api).catch((error: unknown) => {
      log("warn", "failed to create the default StorageClass", { why: messageOf(error) });
    }),
    stop: async () => {
      for (const cache of caches) cache.stop();
      await Promise.all(controllers.map((controller) => controller.stop()));
      api.close();
    },
  };
}
