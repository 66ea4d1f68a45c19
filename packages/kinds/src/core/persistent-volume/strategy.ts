/** Strategies of PersistentVolumes and PersistentVolumeClaims: phases, transition times, data sources. */
import type { KindRules } from "@quorate/schema";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
} from "@quorate/schema/api/core/v1";

/** The predecessor of storageClassName, which still takes precedence. */
export const CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
/** The predecessor of mountOptions. */
export const MOUNT_OPTIONS_ANNOTATION = "volume.beta.kubernetes.io/mount-options";

/** A volume starts Pending, and each change of its phase gets a time. */
export const persistentVolumeStrategy: KindRules<PersistentVolume> = {
  prepareCreate(volume, context) {
    volume.status = { phase: "Pending", lastPhaseTransitionTime: context.now };
  },
  prepareSubresource: {
    status({ status }, { status: old }, context) {
      const since = old?.lastPhaseTransitionTime;
      if (status.lastPhaseTransitionTime && status.lastPhaseTransitionTime !== since) return;
      const time = status.phase === old?.phase ? since : context.now;
      if (time) status.lastPhaseTransitionTime = time;
    },
  },
};

/** A claim starts Pending, and names its data source in both fields. */
export const persistentVolumeClaimStrategy: KindRules<PersistentVolumeClaim> = {
  prepareCreate(claim) {
    claim.status = { phase: "Pending" };
    dropUnknownDataSource(claim.spec);
    claim.spec = withBothDataSources(claim.spec);
  },
  prepareUpdate(next, { spec: old }) {
    if (!old.dataSource && !old.dataSourceRef) dropUnknownDataSource(next.spec);
    next.spec = withBothDataSources(next.spec);
  },
};

/** Compat: dataSource alone holds claims and snapshots only; anything else is ignored. */
function dropUnknownDataSource(spec: PersistentVolumeClaimSpec): void {
  if (!spec.dataSource || spec.dataSourceRef) return;
  const { kind, apiGroup } = spec.dataSource;
  const isClaim = kind === "PersistentVolumeClaim" && !apiGroup;
  const isSnapshot = kind === "VolumeSnapshot" && apiGroup === "snapshot.storage.k8s.io";
  if (!isClaim && !isSnapshot) delete spec.dataSource;
}

/** The spec with dataSource and dataSourceRef each filled from the other, unless that names a namespace. */
export function withBothDataSources(spec: PersistentVolumeClaimSpec): PersistentVolumeClaimSpec {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource) return dataSourceRef ? spec : { ...spec, dataSourceRef: { ...dataSource } };
  if (!dataSourceRef || dataSourceRef.namespace) return spec;
  const { apiGroup, kind, name } = dataSourceRef;
  return { ...spec, dataSource: { apiGroup, kind, name } };
}
