/** The kinds of the policy API group. */
import type { PodDisruptionBudget } from "@quorate/schema/api/policy/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { disruptionBudgetCells } from "./columns.ts";
import { disruptionBudgetStrategy } from "./strategy.ts";
import { validateDisruptionBudget, validateDisruptionBudgetStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const policyGroup: ApiGroup = {
  name: "policy",
  kinds: {
    PodDisruptionBudget: defineKind<PodDisruptionBudget>({
      ...disruptionBudgetStrategy,
      ...onCreateAndUpdate(validateDisruptionBudget),
      validateStatus: validateDisruptionBudgetStatus,
      columns: "Name/name Min_Available Max_Unavailable Allowed_Disruptions:integer Age",
      cells: disruptionBudgetCells,
    }),
  },
};
