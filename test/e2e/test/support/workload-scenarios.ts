/**
 * What users and charts wait for, as steps with the outcome that kube-controller-manager and kube-scheduler
 * give on two simulated nodes. Each scenario has a namespace of its own.
 */

// biome-ignore lint/suspicious/noExplicitAny: scenarios read arbitrary fields
type Any = any;

/** One namespace. Paths are relative to it, such as `deployments/web`. */
export interface Stage {
  create(resource: string, name: string, fields: object, metadata?: object): Promise<Any>;
  get(path: string): Promise<Any>;
  list(resource: string): Promise<Any[]>;
  /** A strategic merge patch. */
  patch(path: string, change: object): Promise<void>;
  delete(path: string, options?: object): Promise<void>;
  /** Waits until `read` gives `outcome`. */
  expect(read: () => Promise<unknown>, outcome: unknown): Promise<void>;
}

const container = (more = {}) => ({ name: "c", image: "app:1", ...more });
const pod = (more = {}) => ({ containers: [container()], ...more });
const template = (spec = {}, annotations = {}) => ({
  metadata: { labels: { app: "a" }, annotations },
  spec: pod(spec),
});
const workload = (more = {}, spec = {}) => ({
  spec: { selector: { matchLabels: { app: "a" } }, template: template(spec), ...more },
});
const image = (name: string) => ({
  spec: { template: { spec: { containers: [container({ image: name })] } } },
});
const condition = (object: Any, type: string) =>
  object.status.conditions?.find((one: Any) => one.type === type);
const isReady = (object: Any) => condition(object, "Ready")?.status === "True";
const readyPods = (s: Stage) => async () => (await s.list("pods")).filter(isReady).length;
const images = (s: Stage) => async () =>
  (await s.list("pods")).map((one) => isReady(one) && one.spec.containers[0].image);
const hasEvent = (s: Stage, reason: string, text: string) => async () =>
  (await s.list("events")).some((one) => one.reason === reason && one.message.includes(text));
const required = (kind: string, app: string) => ({
  affinity: {
    [kind]: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app } } },
      ],
    },
  },
});
const QUICK = { "node.quorate/run-for.init": "10ms", "node.quorate/run-for.c": "10ms" };

const history = (resource: string, more: object) => async (s: Stage) => {
  const revisions = async () => (await s.list("controllerrevisions")).sort((a, b) => a.revision - b.revision);
  const summary = async () =>
    (await revisions()).map((one) => [
      one.revision,
      one.data.spec.template.spec.containers[0].image,
      one.metadata.annotations?.["kubernetes.io/change-cause"],
    ]);
  await s.create(resource, "a", workload(more), { annotations: { "kubernetes.io/change-cause": "first" } });
  await s.expect(images(s), ["app:1", "app:1"]);
  await s.patch(`${resource}/a`, {
    ...image("app:2"),
    metadata: { annotations: { "kubernetes.io/change-cause": "second" } },
  });
  await s.expect(images(s), ["app:2", "app:2"]);
  // As kubectl rollout undo does.
  await s.patch(`${resource}/a`, (await revisions())[0].data);
  await s.expect(images(s), ["app:1", "app:1"]);
  await s.expect(summary, [
    [2, "app:2", "second"],
    [3, "app:1", "first"],
  ]);
};

const adoption = (resource: string, more: object) => async (s: Stage) => {
  const uids = async () => (await s.list("pods")).map((one) => one.metadata.uid);
  const ready = async () => {
    const { status } = await s.get(`${resource}/a`);
    return status.readyReplicas ?? status.numberReady;
  };
  await s.create(resource, "a", workload(more));
  await s.expect(ready, 2);
  const before = await uids();
  await s.delete(`${resource}/a`, { propagationPolicy: "Orphan" });
  await s.expect(() => s.list(resource), []);
  await s.create(resource, "a", workload(more));
  await s.expect(ready, 2);
  await s.expect(uids, before);
};

/** By title. */
export const SCENARIOS: Readonly<Record<string, (s: Stage) => Promise<void>>> = {
  "a Deployment keeps its generation, records change causes, and scales while paused": async (s) => {
    const summary = async () => {
      const { metadata, status } = await s.get("deployments/a");
      return [
        metadata.generation,
        metadata.annotations?.["deployment.kubernetes.io/revision"],
        status.readyReplicas,
      ];
    };
    await s.create("deployments", "a", workload());
    await s.expect(summary, [1, "1", 1]);
    await s.patch("deployments/a", { metadata: { annotations: { "kubernetes.io/change-cause": "why" } } });
    await s.expect(async () => (await s.list("replicasets"))[0].metadata.annotations, {
      "deployment.kubernetes.io/desired-replicas": "1",
      "deployment.kubernetes.io/max-replicas": "2",
      "deployment.kubernetes.io/revision": "1",
      "kubernetes.io/change-cause": "why",
    });
    await s.patch("deployments/a", { spec: { ...image("app:2").spec, paused: true, replicas: 2 } });
    await s.expect(images(s), ["app:1", "app:1"]);
    await s.expect(
      async () => condition(await s.get("deployments/a"), "Progressing").reason,
      "DeploymentPaused",
    );
    await s.patch("deployments/a", { spec: { paused: false } });
    await s.expect(summary, [4, "2", 2]);
  },
  "a StatefulSet is rolled back": history("statefulsets", { replicas: 2 }),
  "a DaemonSet is rolled back": history("daemonsets", {}),
  "a Deployment adopts orphans": adoption("deployments", { replicas: 2 }),
  "a StatefulSet adopts orphans": adoption("statefulsets", { replicas: 2 }),
  "a DaemonSet adopts orphans": adoption("daemonsets", {}),
  "a pod that loses its label is released and replaced": async (s) => {
    await s.create("replicasets", "a", workload());
    await s.expect(readyPods(s), 1);
    const path = `pods/${(await s.list("pods"))[0].metadata.name}`;
    await s.patch(path, { metadata: { labels: { app: "debug" } } });
    await s.expect(readyPods(s), 2);
    await s.expect(async () => (await s.get(path)).metadata.ownerReferences, undefined);
  },
  "a Deployment that has rolled out stays so when a pod fails": async (s) => {
    const summary = async () => {
      const found = await s.get("deployments/a");
      const { readyReplicas } = found.status;
      return [readyReplicas, condition(found, "Available").status, condition(found, "Progressing").reason];
    };
    await s.create("deployments", "a", workload({ replicas: 4, strategy: { type: "Recreate" } }));
    await s.expect(summary, [4, "True", "NewReplicaSetAvailable"]);
    const annotations = { "node.quorate/ready-after": "never" };
    await s.patch(`pods/${(await s.list("pods"))[0].metadata.name}`, { metadata: { annotations } });
    await s.expect(summary, [3, "False", "NewReplicaSetAvailable"]);
  },
  "Recreate waits for terminating pods": async (s) => {
    const slow = template({}, { "node.quorate/stop-after": "25s" });
    await s.create("deployments", "a", workload({ strategy: { type: "Recreate" }, template: slow }));
    await s.expect(images(s), ["app:1"]);
    const { name } = (await s.list("pods"))[0].metadata;
    await s.patch("deployments/a", image("app:2"));
    await s.expect(async () => {
      const { status } = await s.get("deployments/a");
      return [status.observedGeneration, status.replicas ?? 0, (await s.list("pods")).length];
    }, [2, 0, 1]);
    await s.delete(`pods/${name}`, { gracePeriodSeconds: 0 });
    await s.expect(images(s), ["app:2"]);
  },
  "an Indexed Job tells pods their index, and remembers the completed ones": async (s) => {
    const endless = template({ restartPolicy: "Never" }, { "node.quorate/run-for": "ever" });
    const spec = { completionMode: "Indexed", completions: 4, parallelism: 4, template: endless };
    const summary = async () => {
      const { status } = await s.get("jobs/a");
      return [status.active ?? 0, status.succeeded, status.completedIndexes];
    };
    await s.create("jobs", "a", { spec });
    await s.expect(readyPods(s), 4);
    const pods = await s.list("pods");
    const { hostname, containers } = pods[1].spec;
    await s.expect(async () => [hostname, containers[0].env?.[0].name], ["a-1", "JOB_COMPLETION_INDEX"]);
    const finish = (index: number) =>
      s.patch(`pods/${pods[index].metadata.name}`, { metadata: { annotations: QUICK } });
    await finish(0);
    await s.expect(summary, [3, 1, "0"]);
    await s.delete(`pods/${pods[0].metadata.name}`);
    await Promise.all([1, 2].map(finish));
    await s.expect(summary, [1, 3, "0-2"]);
    await s.patch("jobs/a", { spec: { parallelism: 0 } });
    await s.expect(summary, [0, 3, "0-2"]);
  },
  "a deleted pod reaches a terminal phase, and an interrupted task has failed": async (s) => {
    const create = (name: string, spec: object, annotations: object) =>
      s.create("pods", name, { spec: pod(spec) }, { annotations, finalizers: ["example.com/keep"] });
    await create("crashing", {}, { "node.quorate/run-for": "10ms", "node.quorate/exit-code": "3" });
    await create("init", { initContainers: [container({ name: "i" })] }, { "node.quorate/run-for": "1h" });
    await create("server", {}, {});
    await create("task", { restartPolicy: "Never" }, { "node.quorate/run-for": "1h" });
    await create("unpulled", {}, { "node.quorate/waiting": "ImagePullBackOff" });
    const summary = async () =>
      (await s.list("pods")).map(({ status }) => {
        const [{ state }] = status.initContainerStatuses ?? status.containerStatuses;
        return `${status.phase} ${state.waiting?.reason ?? state.terminated?.exitCode ?? "running"}`;
      });
    await s.expect(summary, [
      "Running CrashLoopBackOff",
      "Pending running",
      "Running running",
      "Running running",
      "Pending ImagePullBackOff",
    ]);
    await s.delete("pods");
    await s.expect(summary, ["Failed 3", "Failed 143", "Succeeded 0", "Failed 143", "Failed 137"]);
  },
  "a pod that a Job no longer tracks can be deleted": async (s) => {
    await s.create("pods", "a", { spec: pod() }, { finalizers: ["batch.kubernetes.io/job-tracking"] });
    await s.delete("pods/a");
    await s.expect(() => s.list("pods"), []);
  },
  "a Job that another controller manages is left alone": async (s) => {
    const spec = { template: template({ restartPolicy: "Never" }, QUICK) };
    await s.create("jobs", "a", { spec: { ...spec, managedBy: "example.com/other" } });
    await s.create("jobs", "b", { spec });
    await s.expect(async () => (await s.get("jobs/b")).status.succeeded, 1);
    await s.expect(async () => (await s.get("jobs/a")).status, {});
  },
  "pods below a StatefulSet's partition keep their revision": async (s) => {
    await s.create(
      "statefulsets",
      "a",
      workload({ replicas: 2, updateStrategy: { rollingUpdate: { partition: 1 } } }),
    );
    await s.expect(images(s), ["app:1", "app:1"]);
    await s.patch("statefulsets/a", image("app:2"));
    await s.expect(images(s), ["app:1", "app:2"]);
    const { uid } = (await s.get("pods/a-0")).metadata;
    await s.delete("pods/a-0");
    await s.expect(async () => (await s.get("pods/a-0")).metadata.uid !== uid, true);
    await s.expect(images(s), ["app:1", "app:2"]);
  },
  "a Job with an init container and a sidecar completes": async (s) => {
    const initContainers = [
      container({ name: "side", restartPolicy: "Always" }),
      container({ name: "init" }),
    ];
    await s.create("jobs", "a", {
      spec: { template: template({ initContainers, restartPolicy: "Never" }, QUICK) },
    });
    await s.expect(async () => condition(await s.get("jobs/a"), "Complete")?.status, "True");
  },
  "Jobs fail by their policies, are suspended, and expire": async (s) => {
    const failing = (restartPolicy: string) =>
      template({ restartPolicy }, { "node.quorate/run-for": "10ms", "node.quorate/exit-code": "3" });
    const podFailurePolicy = { rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [3] } }] };
    await s.create("jobs", "limit", { spec: { backoffLimit: 1, template: failing("OnFailure") } });
    await s.create("jobs", "policy", { spec: { podFailurePolicy, template: failing("Never") } });
    await s.create("jobs", "suspended", { spec: { suspend: true, template: failing("Never") } });
    await s.create("jobs", "ttl", {
      spec: { backoffLimit: 0, ttlSecondsAfterFinished: 0, template: failing("Never") },
    });
    await s.expect(
      async () =>
        (await s.list("jobs")).map(
          (job) => (condition(job, "Failed") ?? condition(job, "Suspended"))?.reason,
        ),
      ["BackoffLimitExceeded", "PodFailurePolicy", "JobSuspended"],
    );
  },
  "required affinity and anti-affinity place pods": async (s) => {
    await s.create("deployments", "a", workload({ replicas: 3 }, required("podAntiAffinity", "a")));
    await s.expect(hasEvent(s, "FailedScheduling", "2 node(s) didn't match pod anti-affinity rules"), true);
    await s.expect(readyPods(s), 2);
    await s.create("pods", "follower", { spec: pod(required("podAffinity", "b")) });
    await s.expect(hasEvent(s, "FailedScheduling", "2 node(s) didn't match pod affinity rules"), true);
    const nodeSelector = { "kubernetes.io/hostname": "node-2" };
    await s.create("pods", "leader", { spec: pod({ nodeSelector }) }, { labels: { app: "b" } });
    await s.expect(async () => (await s.get("pods/follower")).spec.nodeName, "node-2");
    await s.create("pods", "unwelcome", { spec: pod() }, { labels: { app: "a" } });
    await s.expect(hasEvent(s, "FailedScheduling", "didn't satisfy existing pods anti-affinity rules"), true);
  },
  "a pod waits for its ConfigMap and its Secret's key": async (s) => {
    const env = [{ name: "A", valueFrom: { secretKeyRef: { name: "s", key: "k" } } }];
    const envFrom = [{ configMapRef: { name: "absent", optional: true } }];
    const containers = [container({ env, envFrom, volumeMounts: [{ name: "v", mountPath: "/v" }] })];
    const annotations = { "node.quorate/ready-after": "5 sec" };
    await s.create("secrets", "s", {});
    await s.create(
      "pods",
      "a",
      { spec: { containers, volumes: [{ name: "v", configMap: { name: "m" } }] } },
      { annotations },
    );
    await s.expect(hasEvent(s, "FailedMount", 'configmap "m" not found'), true);
    await s.expect(hasEvent(s, "InvalidAnnotation", '"5 sec" is not a duration'), true);
    await s.create("configmaps", "m", {});
    const reason = async () => (await s.get("pods/a")).status.containerStatuses[0].state.waiting.reason;
    await s.expect(reason, "CreateContainerConfigError");
    await s.patch("secrets/s", { stringData: { k: "v" } });
    await s.expect(readyPods(s), 1);
  },
  "a quota counts, limits, and releases": async (s) => {
    const used = async () => (await s.get("resourcequotas/q")).status.used;
    const containers = [container({ resources: { requests: { cpu: "10m" } } })];
    await s.create("pods", "first", { spec: { containers } });
    await s.create("resourcequotas", "q", {
      spec: { hard: { pods: "2", cpu: "1", "count/deployments.apps": "1" } },
    });
    await s.expect(used, { pods: "1", cpu: "10m", "count/deployments.apps": "0" });
    await s.create("deployments", "a", workload({ replicas: 2 }, { containers }));
    const failure = async () => condition(await s.get("deployments/a"), "ReplicaFailure")?.reason;
    await s.expect(failure, "FailedCreate");
    await s.expect(hasEvent(s, "FailedCreate", "exceeded quota: q"), true);
    await s.expect(used, { pods: "2", cpu: "20m", "count/deployments.apps": "1" });
    await s.delete("pods/first");
    await s.expect(async () => (await s.get("deployments/a")).status.readyReplicas, 2);
    await s.expect(failure, undefined);
    await s.delete("deployments/a");
    await s.expect(used, { pods: "0", cpu: "0", "count/deployments.apps": "0" });
  },
  "a pod waits for its claim, which the default StorageClass provisions": async (s) => {
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
    await s.create("pods", "a", { spec: pod({ volumes }) });
    await s.expect(hasEvent(s, "FailedScheduling", 'persistentvolumeclaim "data" not found'), true);
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await s.create("persistentvolumeclaims", "data", { spec });
    const status = { phase: "Bound", accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" } };
    const found = async () => {
      const claim = await s.get("persistentvolumeclaims/data");
      return { ...claim.status, conditions: condition(claim, "Unused")?.reason };
    };
    await s.expect(found, { ...status, conditions: "PodUsingPVC" });
    await s.expect(readyPods(s), 1);
  },
  "a ReplicationController's pods are counted by a budget and served by a LoadBalancer": async (s) => {
    const selector = { app: "a" };
    await s.create("replicationcontrollers", "a", { spec: { replicas: 3, template: template() } });
    await s.create("poddisruptionbudgets", "a", {
      spec: { maxUnavailable: "50%", selector: { matchLabels: selector } },
    });
    await s.create("services", "a", { spec: { type: "LoadBalancer", selector, ports: [{ port: 80 }] } });
    await s.expect(async () => {
      const { status } = await s.get("poddisruptionbudgets/a");
      return [status.expectedPods, status.desiredHealthy, status.disruptionsAllowed];
    }, [3, 1, 2]);
    await s.expect(
      async () => /^198\.18\./.test((await s.get("services/a")).status.loadBalancer.ingress[0].ip),
      true,
    );
    const addresses = async () =>
      (await s.list("endpoints")).map(({ subsets }) => [subsets[0].addresses.length, subsets[0].ports]);
    await s.expect(addresses, [[3, [{ port: 80, protocol: "TCP" }]]]);
    await s.delete("services/a");
    await s.expect(addresses, []);
  },
  "an autoscaler raises its target to minReplicas": async (s) => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "a" };
    await s.create("deployments", "a", workload());
    await s.create("horizontalpodautoscalers", "a", {
      spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 4 },
    });
    await s.expect(readyPods(s), 2);
  },
};
