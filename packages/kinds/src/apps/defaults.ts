/** Defaults of apps/v1. */
import { type Defaulters, type DefaultsContext, fillNil, fillZero } from "@quorate/schema";
import type { DaemonSet, Deployment, StatefulSet } from "@quorate/schema/api/apps/v1";

function deployment({ spec }: Deployment): void {
  fillNil(spec, "replicas", 1);
  const { strategy } = spec;
  fillZero(strategy, "type", "RollingUpdate");
  if (strategy.type === "RollingUpdate") {
    strategy.rollingUpdate ??= {};
    fillNil(strategy.rollingUpdate, "maxUnavailable", "25%");
    fillNil(strategy.rollingUpdate, "maxSurge", "25%");
  }
  fillNil(spec, "revisionHistoryLimit", 10);
  fillNil(spec, "progressDeadlineSeconds", 600);
}

function daemonSet({ spec }: DaemonSet): void {
  const strategy = spec.updateStrategy;
  fillZero(strategy, "type", "RollingUpdate");
  if (strategy.type === "RollingUpdate") {
    strategy.rollingUpdate ??= {};
    fillNil(strategy.rollingUpdate, "maxUnavailable", 1);
    fillNil(strategy.rollingUpdate, "maxSurge", 0);
  }
  fillNil(spec, "revisionHistoryLimit", 10);
}

function statefulSet({ spec }: StatefulSet, { gates }: DefaultsContext): void {
  fillZero(spec, "podManagementPolicy", "OrderedReady");
  const strategy = spec.updateStrategy;
  if (!strategy.type) {
    strategy.type = "RollingUpdate";
    strategy.rollingUpdate ??= {};
  }
  if (strategy.type === "RollingUpdate" && strategy.rollingUpdate) {
    fillNil(strategy.rollingUpdate, "partition", 0);
    if (gates.isEnabled("MaxUnavailableStatefulSet")) fillNil(strategy.rollingUpdate, "maxUnavailable", 1);
  }
  spec.persistentVolumeClaimRetentionPolicy ??= {};
  fillZero(spec.persistentVolumeClaimRetentionPolicy, "whenDeleted", "Retain");
  fillZero(spec.persistentVolumeClaimRetentionPolicy, "whenScaled", "Retain");
  fillNil(spec, "replicas", 1);
  fillNil(spec, "revisionHistoryLimit", 10);
}

/** Defaulters of apps, by model. */
export const appsDefaults: Defaulters = {
  "io.k8s.api.apps.v1.Deployment": deployment,
  "io.k8s.api.apps.v1.DaemonSet": daemonSet,
  "io.k8s.api.apps.v1.StatefulSet": statefulSet,
  "io.k8s.api.apps.v1.ReplicaSet": ({ spec }) => fillNil(spec, "replicas", 1),
};
