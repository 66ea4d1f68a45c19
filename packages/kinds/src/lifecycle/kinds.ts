/** The kinds of the lifecycle.k8s.io API group. */
import type { Eviction, EvictionRequest } from "@quorate/schema/api/lifecycle/v1alpha1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { longName } from "../generic/long-name.ts";
import { validateStatusConditions } from "../generic/status-conditions.ts";
import { evictionCells, evictionRequestCells } from "./columns.ts";
import { validateEvictionStatus } from "./validation.ts";

const COMMON = { checkName: longName, generationOf: ["spec"], statusResetsMetadata: true };

/** The rules and columns of each kind. */
export const lifecycleGroup: ApiGroup = {
  name: "lifecycle.k8s.io",
  kinds: {
    Eviction: defineKind<Eviction>({
      ...COMMON,
      validateStatus: validateEvictionStatus,
      columns:
        "Name/name Target Target_Type Status Active_Responder Responder_Status Responder_Expected_Finish " +
        "Requesters Age Responder_Heartbeat* Responder_Status_Message*",
      cells: evictionCells,
    }),
    EvictionRequest: defineKind<EvictionRequest>({
      ...COMMON,
      validateStatus: validateStatusConditions,
      columns: "Name/name Target Target_Type Status Requester Intent Age",
      cells: evictionRequestCells,
    }),
  },
};
