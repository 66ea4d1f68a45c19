/** The rules and columns of Pod and PodTemplate. */
import type { Pod, PodTemplate } from "@quorate/schema/api/core/v1";
import { defineKind } from "../../api-group.ts";
import { POD_PRINTED_FIELDS, podCells, podRowConditions, podTemplateCells } from "./columns.ts";
import { podStrategy } from "./strategy.ts";
import { validatePod, validatePodTemplateObject } from "./validation/pod.ts";
import { validateResize } from "./validation/resize.ts";
import { validatePodStatus } from "./validation/status.ts";
import { validateEphemeralUpdate, validatePodUpdate } from "./validation/update.ts";
import { podSpecWarnings, podStatusWarnings, podWarnings } from "./warnings.ts";

export const podKind = defineKind<Pod>({
  ...podStrategy,
  validate: validatePod,
  validateUpdate: validatePodUpdate,
  validateSubresource(next, current, context) {
    if (context.subresource === "resize") return validateResize(next, current, context);
    return context.subresource === "ephemeralcontainers"
      ? validateEphemeralUpdate(next, current, context)
      : [];
  },
  validateStatus: validatePodStatus,
  warnings: podWarnings,
  statusWarnings: podStatusWarnings,
  columns: "Name/name Ready Status Restarts Age IP* Node* Nominated_Node* Readiness_Gates*",
  cells: (pod, nowMs) => podCells(pod, nowMs),
  printedBefore: { change: "FailedContainerShown", cells: (pod, nowMs) => podCells(pod, nowMs, false) },
  rowConditions: podRowConditions,
  printedFields: POD_PRINTED_FIELDS,
});

export const podTemplateKind = defineKind<PodTemplate>({
  generationOf: ["template"],
  validate: validatePodTemplateObject,
  validateUpdate: (next, current, context) => validatePodTemplateObject(next, context, current),
  warnings: ({ metadata, template }, current) =>
    current && current.metadata.generation === metadata.generation
      ? []
      : podSpecWarnings(template, "template."),
  columns: "Name/name Containers Images Pod_Labels",
  cells: podTemplateCells,
});
