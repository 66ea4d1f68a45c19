/** Create and update strategies of Deployments, StatefulSets and DaemonSets. */
import { type JsonObject, jsonEqual, type KubernetesObject, objectIn } from "@quorate/object";
import { type KindRules, labelName } from "@quorate/schema";
import { ownPart } from "../generic/strategy.ts";

/**
 * Writes kind and apiVersion into each claim template of a StatefulSet; any other object stays as it is.
 * Compat: clients that apply what they have read would else see a difference.
 */
export function nameClaimTemplates(object: KubernetesObject): void {
  if (object.kind !== "StatefulSet") return;
  const { volumeClaimTemplates } = objectIn(object as unknown as JsonObject, "spec");
  if (!Array.isArray(volumeClaimTemplates)) return;
  ownPart(object, "spec").volumeClaimTemplates = (volumeClaimTemplates as JsonObject[]).map((template) => {
    const { kind: _kind, apiVersion: _version, ...rest } = template;
    return { kind: "PersistentVolumeClaim", apiVersion: "v1", ...rest };
  });
}

/** The generation follows the spec; the name is a DNS label. */
export const statefulSetStrategy: KindRules = {
  generationOf: ["spec"],
  checkName: labelName,
  prepareCreate: nameClaimTemplates,
  prepareUpdate: nameClaimTemplates,
};

/** Changed annotations also increment the generation; a status update keeps the labels. */
export const deploymentStrategy: KindRules = {
  generationOf: ["spec"],
  prepareUpdate(next, current) {
    if (!jsonEqual(next.metadata.annotations ?? {}, current.metadata.annotations ?? {})) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  },
  prepareSubresource: {
    status(next, current) {
      if (current.metadata.labels) next.metadata.labels = current.metadata.labels;
      else delete next.metadata.labels;
    },
  },
};

const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

function setTemplateGeneration(object: KubernetesObject, generation: number): void {
  object.metadata.annotations = { ...object.metadata.annotations, [TEMPLATE_GENERATION]: String(generation) };
}

function templateGenerationOf(object: KubernetesObject): number {
  const text = object.metadata.annotations?.[TEMPLATE_GENERATION] ?? "";
  return /^-?[0-9]{1,15}$/.test(text) ? Number(text) : 0;
}

/** Compat: apps/v1 keeps the deprecated template generation as an annotation, counted by the server. */
export const daemonSetStrategy: KindRules = {
  generationOf: ["spec"],
  settle(set) {
    if (templateGenerationOf(set) === 0) setTemplateGeneration(set, 0);
  },
  prepareCreate(set) {
    setTemplateGeneration(set, Math.max(1, templateGenerationOf(set)));
  },
  prepareUpdate(next, current) {
    const sameTemplate = jsonEqual(next.spec?.template, current.spec?.template);
    setTemplateGeneration(next, templateGenerationOf(current) + (sameTemplate ? 0 : 1));
  },
};
