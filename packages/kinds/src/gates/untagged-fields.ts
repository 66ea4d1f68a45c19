/**
 * Gated fields for which a `+featureGate` tag is missing, or does not say what kube-apiserver does. A rule
 * here replaces the generated one of the same kind and gate.
 */
import { lookupTable } from "@quorate/base";
import type { FeatureGateName } from "@quorate/base/feature-gates";
import type { Deployment, ReplicaSet } from "@quorate/schema/api/apps/v1";
import type { Job } from "@quorate/schema/api/batch/v1";
import type { Lease } from "@quorate/schema/api/coordination/v1";
import type {
  Container,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodSpec,
  PodStatus,
} from "@quorate/schema/api/core/v1";
import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";
import type { Workload, WorkloadSpec } from "@quorate/schema/api/scheduling/v1beta1";

/** Removes the fields of a disabled gate from `next`, unless `current` uses them. */
export type Drop<T> = (next: T, current: T | undefined) => void;

/** The rules of one kind: `object` for its creation and update, `status` for writes of its status. */
export interface DropRules<T> {
  readonly object?: Readonly<Partial<Record<FeatureGateName, Drop<T>>>>;
  readonly status?: Readonly<Partial<Record<FeatureGateName, Drop<T>>>>;
}

type AnyContainer = Pick<
  Container,
  "lifecycle" | "restartPolicy" | "restartPolicyRules" | "securityContext" | "volumeMounts"
>;

function containersOf(spec: PodSpec | undefined): readonly AnyContainer[] {
  const { containers, initContainers, ephemeralContainers } = spec ?? {};
  if (!initContainers && !ephemeralContainers) return containers ?? [];
  return [...(containers ?? []), ...(initContainers ?? []), ...(ephemeralContainers ?? [])];
}

function hasStopSignal({ lifecycle }: AnyContainer): boolean {
  return lifecycle?.stopSignal !== undefined;
}

function dropStopSignals(next: PodSpec, current: PodSpec | undefined): void {
  const containers = containersOf(next);
  if (!containers.some(hasStopSignal) || containersOf(current).some(hasStopSignal)) return;
  for (const container of containers.filter(hasStopSignal)) {
    delete container.lifecycle!.stopSignal;
    if (Object.keys(container.lifecycle!).length === 0) delete container.lifecycle;
  }
}

/** `restartPolicy: Always` makes an init container a sidecar, which needs no gate. */
function dropRestartRules(next: PodSpec, current: PodSpec | undefined): void {
  const isUsed =
    current?.containers?.some(({ restartPolicy }) => restartPolicy !== undefined) ||
    current?.initContainers?.some(
      (one) => (one.restartPolicy ?? "Always") !== "Always" || one.restartPolicyRules,
    );
  if (isUsed) return;
  const sidecars = new Set<AnyContainer>(
    next.initContainers?.filter((one) => one.restartPolicy === "Always"),
  );
  for (const container of containersOf(next)) {
    if (!sidecars.has(container)) delete container.restartPolicy;
    delete container.restartPolicyRules;
  }
}

function dropImageVolumes(next: PodSpec, current: PodSpec | undefined): void {
  const names = new Set(next.volumes?.flatMap(({ name, image }) => (image ? name : [])));
  if (names.size === 0 || current?.volumes?.some(({ image }) => image)) return;
  next.volumes = next.volumes!.filter(({ image }) => !image);
  if (next.volumes.length === 0) delete next.volumes;
  for (const container of containersOf(next)) {
    container.volumeMounts = container.volumeMounts?.filter(({ name }) => !names.has(name));
    if (!container.volumeMounts?.length) delete container.volumeMounts;
  }
}

function resetProcMounts(next: PodSpec, current: PodSpec | undefined): void {
  const isUnmasked = (one: AnyContainer) => (one.securityContext?.procMount ?? "Default") !== "Default";
  if (containersOf(current).some(isUnmasked)) return;
  for (const container of containersOf(next).filter(isUnmasked))
    container.securityContext!.procMount = "Default";
}

function mountsOf(status: PodStatus | undefined) {
  return [status?.containerStatuses, status?.initContainerStatuses, status?.ephemeralContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .flatMap(({ volumeMounts }) => volumeMounts ?? []);
}

type VolumeStatuses = PodStatus & { volumeStatuses?: { hostPhase?: string; healthStatus?: object }[] };

function dropHostPhases({ status }: { status: VolumeStatuses }, current?: { status: VolumeStatuses }): void {
  if (!status.volumeStatuses || current?.status.volumeStatuses?.some((one) => one.hostPhase)) return;
  status.volumeStatuses = status.volumeStatuses.filter((one) => one.healthStatus || !one.hostPhase);
  for (const one of status.volumeStatuses) delete one.hostPhase;
  if (status.volumeStatuses.length === 0) delete status.volumeStatuses;
}

function dropTerminatingReplicas<T extends Deployment | ReplicaSet>(next: T, current: T | undefined): void {
  if (current?.status?.terminatingReplicas === undefined) delete next.status?.terminatingReplicas;
}

type Templates = Partial<Pick<WorkloadSpec, "podGroupTemplates" | "compositePodGroupTemplates">>;

/**
 * Each template of a Workload keeps a field only if its own old version has it. Templates of pod groups are
 * paired by position, composite ones by name.
 */
function dropFromTemplates(
  field: "schedulingConstraints" | "resourceClaims" | "preemptionPolicy",
): Drop<Workload> {
  const drop = (next: Templates, current: Templates | undefined): void => {
    next.podGroupTemplates?.forEach((template, index) => {
      if (current?.podGroupTemplates?.[index]?.[field]) return;
      // This field has no omitempty.
      if (field === "schedulingConstraints") template[field] = null;
      else delete template[field];
    });
    const oldByName = new Map(current?.compositePodGroupTemplates?.map((one) => [one.name, one]));
    for (const template of next.compositePodGroupTemplates ?? []) {
      const old = oldByName.get(template.name);
      if (field === "preemptionPolicy" && old?.[field] === undefined) delete template[field];
      drop(template, old);
    }
  };
  return (next, current) => drop(next.spec ?? {}, current?.spec);
}

function dropCompositeTemplates(next: Templates, current: Templates | undefined): void {
  if (!current?.compositePodGroupTemplates) delete next.compositePodGroupTemplates;
  const oldByName = new Map(current?.compositePodGroupTemplates?.map((one) => [one.name, one]));
  for (const template of next.compositePodGroupTemplates ?? []) {
    dropCompositeTemplates(template, oldByName.get(template.name));
  }
}

function rules<T>(given: DropRules<T>): DropRules<never> {
  return given;
}

/** By `<Kind>.<group>`. The rules of `PodSpec` apply to pods and to every pod template. */
export const UNTAGGED_FIELDS: Readonly<Record<string, DropRules<never>>> = lookupTable({
  PodSpec: rules<PodSpec>({
    object: {
      ContainerStopSignals: dropStopSignals,
      ContainerRestartRules: dropRestartRules,
      ImageVolume: dropImageVolumes,
      ProcMountType: resetProcMounts,
      // Validation rejects the other values: a pod that asks for isolation must not run without it.
      NetworkIsolatedPods(next: PodSpec & { podNetwork?: string }, current) {
        if (next.podNetwork === "Default" && !(current && "podNetwork" in current)) delete next.podNetwork;
      },
      UserNamespacesSupport(next, current) {
        if (current?.hostUsers === undefined) delete next.hostUsers;
      },
      MatchLabelKeysInPodTopologySpread(next, current) {
        if (current?.topologySpreadConstraints?.some((one) => one.matchLabelKeys)) return;
        for (const constraint of next.topologySpreadConstraints ?? []) delete constraint.matchLabelKeys;
      },
      PodLevelResources(next, current) {
        if (!current?.resources?.requests && !current?.resources?.limits) delete next.resources;
      },
    },
  }),
  Pod: rules<Pod>({
    status: {
      // Its tag is wrong in the releases that have this gate: it drops nothing.
      InPlacePodVerticalScalingAllocatedStatus() {},
      // `volumeStatuses` has the tags of two gates, and stays while either is enabled.
      DynamicNodeLocalEphemeralVolumes: dropHostPhases,
      PodObservedGenerationTracking({ status }, current) {
        const holders = (of: PodStatus | undefined) => (of ? [of, ...(of.conditions ?? [])] : []);
        if (holders(current?.status).some((one) => one.observedGeneration)) return;
        for (const holder of holders(status)) delete holder.observedGeneration;
      },
      ImageVolumeWithDigest(next, current) {
        const mounts = mountsOf(next.status).filter((mount) => mount.volumeStatus);
        if (mounts.length === 0 || mountsOf(current?.status).some((mount) => mount.volumeStatus)) return;
        for (const mount of mounts) delete mount.volumeStatus;
      },
    },
  }),
  // Unlike its tag says, a new node loses the field, and a write of the status keeps it.
  Node: rules<Node>({
    object: {
      NodeDeclaredFeatures({ status }, current) {
        if (current === undefined) delete status?.declaredFeatures;
      },
    },
    status: { NodeDeclaredFeatures() {} },
  }),
  PersistentVolumeClaim: rules<PersistentVolumeClaim>({
    object: {
      // Without its namespace the reference would name another object, so all of it is dropped.
      CrossNamespaceVolumeDataSource({ spec }, current) {
        if (spec?.dataSourceRef?.namespace && !current?.spec?.dataSourceRef) delete spec.dataSourceRef;
      },
    },
  }),
  "Deployment.apps": rules<Deployment>({
    status: { DeploymentReplicaSetTerminatingReplicas: dropTerminatingReplicas },
  }),
  "ReplicaSet.apps": rules<ReplicaSet>({
    status: { DeploymentReplicaSetTerminatingReplicas: dropTerminatingReplicas },
  }),
  "EndpointSlice.discovery.k8s.io": rules<EndpointSlice>({
    object: {
      PreferSameTrafficDistribution({ endpoints }, current) {
        if (current?.endpoints?.some(({ hints }) => hints?.forNodes)) return;
        for (const { hints } of endpoints ?? []) delete hints?.forNodes;
      },
    },
  }),
  "Job.batch": rules<Job>({
    object: {
      JobManagedBy({ spec }, current) {
        if (current === undefined) delete spec?.managedBy;
      },
    },
  }),
  "Lease.coordination.k8s.io": rules<Lease>({
    object: {
      CoordinatedLeaderElection({ spec }, current) {
        if (current?.spec?.strategy === undefined) delete spec?.strategy;
        if (current?.spec?.preferredHolder === undefined) delete spec?.preferredHolder;
      },
    },
  }),
  "Workload.scheduling.k8s.io": rules<Workload>({
    object: {
      CompositePodGroup: (next, current) => dropCompositeTemplates(next.spec ?? {}, current?.spec),
      DRAWorkloadResourceClaims: dropFromTemplates("resourceClaims"),
      PodGroupPreemptionPolicy: dropFromTemplates("preemptionPolicy"),
      TopologyAwareWorkloadScheduling: dropFromTemplates("schedulingConstraints"),
    },
  }),
});
