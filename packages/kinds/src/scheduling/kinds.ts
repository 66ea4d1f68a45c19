/** The kinds of the scheduling.k8s.io API group. */
import type { PriorityClass } from "@quorate/schema/api/scheduling/v1";
import type { CompositePodGroup } from "@quorate/schema/api/scheduling/v1alpha3";
import type { PodGroup, Workload } from "@quorate/schema/api/scheduling/v1beta1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { nameAndAgeCells } from "../generic/columns.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { validateStatusConditions } from "../generic/status-conditions.ts";
import { compositePodGroupCells, podGroupCells, priorityClassCells } from "./columns.ts";
import { schedulingConversions } from "./conversion.ts";
import { schedulingDefaults } from "./defaults.ts";
import {
  validateCompositePodGroup,
  validatePodGroup,
  validatePodGroupStatus,
  validatePriorityClass,
  validatePriorityClassUpdate,
  validateWorkload,
} from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const schedulingGroup: ApiGroup = {
  name: "scheduling.k8s.io",
  kinds: {
    CompositePodGroup: defineKind<CompositePodGroup>({
      statusResetsMetadata: true,
      validate: validateCompositePodGroup,
      validateUpdate: () => [],
      validateStatus: validateStatusConditions,
      columns: "Name/name Policy Workload Age",
      cells: compositePodGroupCells,
    }),
    PodGroup: defineKind<PodGroup>({
      statusResetsMetadata: true,
      validate: validatePodGroup,
      validateUpdate: () => [],
      validateStatus: validatePodGroupStatus,
      columns: "Name/name Policy Workload Status Age",
      cells: podGroupCells,
    }),
    PriorityClass: defineKind<PriorityClass>({
      generationOf: [],
      validate: validatePriorityClass,
      validateUpdate: validatePriorityClassUpdate,
      columns: "Name/name Value:integer Global-Default:boolean Age PreemptionPolicy",
      cells: priorityClassCells,
    }),
    Workload: defineKind<Workload>({
      ...onCreateAndUpdate(validateWorkload),
      columns: "Name/name Age",
      cells: nameAndAgeCells,
    }),
  },
  defaults: schedulingDefaults,
  conversions: schedulingConversions,
};
