/** The kinds of the flowcontrol.apiserver.k8s.io API group. */
import type { FlowSchema, PriorityLevelConfiguration } from "@quorate/schema/api/flowcontrol/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { flowSchemaCells, printFlowSchemas, priorityLevelCells } from "./columns.ts";
import { flowcontrolDefaults } from "./defaults.ts";
import { validateFlowSchema } from "./validation/flow-schema.ts";
import { validatePriorityLevel } from "./validation/priority-level.ts";
import { validateFlowControlStatus } from "./validation/status.ts";

/** Compat: an empty list comes back as null. */
function storeEmptyAsNull({ spec }: FlowSchema): void {
  for (const rule of spec.rules?.flatMap(({ resourceRules = [] }) => resourceRules) ?? []) {
    if (rule.namespaces?.length === 0) rule.namespaces = null;
  }
}

/** The rules, columns and defaults of each kind. */
export const flowcontrolGroup: ApiGroup = {
  name: "flowcontrol.apiserver.k8s.io",
  kinds: {
    FlowSchema: defineKind<FlowSchema>({
      generationOf: ["spec"],
      statusResetsMetadata: true,
      prepareCreate: storeEmptyAsNull,
      prepareUpdate: storeEmptyAsNull,
      validate: validateFlowSchema,
      validateStatus: validateFlowControlStatus,
      columns: "Name/name PriorityLevel MatchingPrecedence DistinguisherMethod Age MissingPL",
      cells: flowSchemaCells,
      printList: printFlowSchemas,
    }),
    PriorityLevelConfiguration: defineKind<PriorityLevelConfiguration>({
      generationOf: ["spec"],
      statusResetsMetadata: true,
      validate: validatePriorityLevel,
      validateStatus: validateFlowControlStatus,
      columns: "Name/name Type NominalConcurrencyShares Queues HandSize QueueLengthLimit Age",
      cells: priorityLevelCells,
    }),
  },
  defaults: flowcontrolDefaults,
};
