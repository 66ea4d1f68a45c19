/** The kinds of the scheduling.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { priorityClassCells } from "./columns.ts";
import { schedulingDefaults } from "./defaults.ts";
import { validatePriorityClass, validatePriorityClassUpdate } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const schedulingGroup: ApiGroup = {
  name: "scheduling.k8s.io",
  kinds: {
    PriorityClass: {
      generationOf: [],
      validate: validatePriorityClass,
      validateUpdate: validatePriorityClassUpdate,
      columns: "Name/name Value:integer Global-Default:boolean Age PreemptionPolicy",
      cells: priorityClassCells,
    },
  },
  defaults: schedulingDefaults,
};
