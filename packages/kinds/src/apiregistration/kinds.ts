/** The kinds of the apiregistration.k8s.io API group. */
import type { APIService } from "@quorate/schema/api/apiregistration/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { apiServiceCells } from "./columns.ts";
import { apiregistrationDefaults } from "./defaults.ts";
import { apiServiceStrategy } from "./strategy.ts";
import { apiServiceName, validateApiService, validateApiServiceStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const apiregistrationGroup: ApiGroup = {
  name: "apiregistration.k8s.io",
  kinds: {
    APIService: defineKind<APIService>({
      ...apiServiceStrategy,
      checkNameOf: apiServiceName,
      checksNameOnUpdate: true,
      validate: validateApiService,
      validateStatus: validateApiServiceStatus,
      columns: "Name/name Service Available Age",
      cells: apiServiceCells,
    }),
  },
  defaults: apiregistrationDefaults,
};
