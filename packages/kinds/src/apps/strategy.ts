/** Create and update strategies of Deployments, StatefulSets and DaemonSets. */
import { badRequest, isObject, type KubernetesObject, semanticEqual } from "@quorate/object";
import { type KindRules, labelName } from "@quorate/schema";
import type { DaemonSet, Deployment, StatefulSet } from "@quorate/schema/api/apps/v1";
import {
  integerAnnotation,
  parseInt64,
  ROLLBACK_TO,
  setAnnotation,
  TEMPLATE_GENERATION,
} from "./legacy-annotations.ts";

/**
 * Writes kind and apiVersion into each claim template of a StatefulSet; any other object stays as it is.
 * Compat: protobuf does not carry them, so a Go client's unchanged update would otherwise change the list.
 */
export function nameClaimTemplates({ kind, spec }: KubernetesObject): void {
  if (kind !== "StatefulSet" || !Array.isArray(spec?.volumeClaimTemplates)) return;
  spec.volumeClaimTemplates = spec.volumeClaimTemplates.map((template) => {
    const { kind: _kind, apiVersion: _version, ...rest } = isObject(template) ? template : {};
    return { kind: "PersistentVolumeClaim", apiVersion: "v1", ...rest };
  });
}

/** The generation follows the spec; the name is a DNS label. */
export const statefulSetStrategy: KindRules<StatefulSet> = {
  generationOf: ["spec"],
  checkName: labelName,
  settle: nameClaimTemplates,
  prepareCreate: nameClaimTemplates,
  prepareUpdate: nameClaimTemplates,
};

/** Throws a 400 if the write sets the annotation to something other than an int64. */
function requireInteger(object: KubernetesObject, current: KubernetesObject | undefined, key: string): void {
  const text = object.metadata.annotations?.[key];
  if (text === undefined || text === current?.metadata.annotations?.[key]) return;
  const failure = parseInt64(text);
  if (typeof failure !== "string") return;
  const what = key === ROLLBACK_TO ? `failed to parse annotation[${key}]=${text} as int64: ` : "";
  throw badRequest(`${object.kind} in version "v1" cannot be handled as a ${object.kind}: ${what}${failure}`);
}

function normalizeRollback({ metadata }: Deployment): void {
  if (metadata.annotations?.[ROLLBACK_TO] === "") setAnnotation(metadata, ROLLBACK_TO, undefined);
  const revision = integerAnnotation(metadata, ROLLBACK_TO);
  if (revision !== undefined) setAnnotation(metadata, ROLLBACK_TO, revision);
}

/** Changed annotations also increment the generation; a status update keeps the labels. */
export const deploymentStrategy: KindRules<Deployment> = {
  generationOf: ["spec"],
  settle: normalizeRollback,
  prepareCreate(deployment) {
    normalizeRollback(deployment);
    requireInteger(deployment, undefined, ROLLBACK_TO);
  },
  prepareUpdate(next, current) {
    normalizeRollback(next);
    requireInteger(next, current, ROLLBACK_TO);
    if (!semanticEqual(next.metadata.annotations, current.metadata.annotations, "annotations")) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  },
  prepareSubresource: {
    status({ metadata }, current) {
      if (current.metadata.labels) metadata.labels = current.metadata.labels;
      else delete metadata.labels;
      setAnnotation(metadata, ROLLBACK_TO, current.metadata.annotations?.[ROLLBACK_TO]);
    },
  },
};

function templateGenerationOf({ metadata }: DaemonSet): bigint {
  return integerAnnotation(metadata, TEMPLATE_GENERATION) ?? 0n;
}

/** The server counts the template generation; only a create may choose where it starts. */
export const daemonSetStrategy: KindRules<DaemonSet> = {
  generationOf: ["spec"],
  settle({ metadata, spec }) {
    // Compat: defaults skip the rollingUpdate of another strategy, but kube-apiserver stores zeros in it.
    const rollingUpdate = spec?.updateStrategy?.rollingUpdate;
    if (rollingUpdate)
      spec.updateStrategy.rollingUpdate = { maxUnavailable: 0, maxSurge: 0, ...rollingUpdate };
    setAnnotation(metadata, TEMPLATE_GENERATION, metadata.annotations?.[TEMPLATE_GENERATION] ?? 0n);
  },
  prepareCreate(set) {
    requireInteger(set, undefined, TEMPLATE_GENERATION);
    const given = templateGenerationOf(set);
    setAnnotation(set.metadata, TEMPLATE_GENERATION, given < 1n ? 1n : given);
  },
  prepareUpdate(next, current) {
    requireInteger(next, current, TEMPLATE_GENERATION);
    const step = semanticEqual(next.spec.template, current.spec.template) ? 0n : 1n;
    setAnnotation(next.metadata, TEMPLATE_GENERATION, templateGenerationOf(current) + step);
  },
  prepareSubresource: {
    status: (next, current) =>
      setAnnotation(next.metadata, TEMPLATE_GENERATION, templateGenerationOf(current)),
  },
};
