/** The kinds of the policy API group. */

import { pathSegmentName } from "@quorate/schema";
import type { ApiGroup } from "../api-group.ts";
import { disruptionBudgetCells } from "./columns.ts";
import { validateDisruptionBudget, validateDisruptionBudgetStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const policyGroup: ApiGroup = {
  name: "policy",
  kinds: {
    PodDisruptionBudget: {
      generationOf: ["spec"],
      checkName: pathSegmentName,
      validate: validateDisruptionBudget,
      validateStatus: validateDisruptionBudgetStatus,
      columns: "Name/name Min_Available Max_Unavailable Allowed_Disruptions:integer Age",
      cells: disruptionBudgetCells,
    },
  },
};
