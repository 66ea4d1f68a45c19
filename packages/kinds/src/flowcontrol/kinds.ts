/** The kinds of the flowcontrol.apiserver.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { flowSchemaCells, printFlowSchemas, priorityLevelCells } from "./columns.ts";
import { flowcontrolDefaults } from "./defaults.ts";
import { validateFlowControlStatus, validateFlowSchema, validatePriorityLevel } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const flowcontrolGroup: ApiGroup = {
  name: "flowcontrol.apiserver.k8s.io",
  kinds: {
    FlowSchema: {
      generationOf: ["spec"],
      statusResetsMetadata: true,
      validate: validateFlowSchema,
      validateStatus: validateFlowControlStatus,
      columns: "Name/name PriorityLevel MatchingPrecedence DistinguisherMethod Age MissingPL",
      cells: flowSchemaCells,
      printList: printFlowSchemas,
    },
    PriorityLevelConfiguration: {
      generationOf: ["spec"],
      statusResetsMetadata: true,
      validate: validatePriorityLevel,
      validateStatus: validateFlowControlStatus,
      columns: "Name/name Type NominalConcurrencyShares Queues HandSize QueueLengthLimit Age",
      cells: priorityLevelCells,
    },
  },
  defaults: flowcontrolDefaults,
};
