/** The kinds of the apiextensions.k8s.io API group. */

import { validateCrd, validateCrdStatus } from "@quorate/crd";
import type { ApiGroup } from "../api-group.ts";
import { defaultCells } from "../generic/columns.ts";
import { CRD_PRINTED_FIELDS, customResourceDefinitionCells } from "./columns.ts";
import { apiextensionsDefaults } from "./defaults.ts";
import { crdStrategy } from "./strategy.ts";

/** The rules, columns and defaults of each kind. */
export const apiextensionsGroup: ApiGroup = {
  name: "apiextensions.k8s.io",
  kinds: {
    CustomResourceDefinition: {
      ...crdStrategy,
      validate: (object, context) => validateCrd(object, undefined, context),
      validateUpdate: validateCrd,
      validateStatus: validateCrdStatus,
      columns: "Name/name Scope Versions Created_At:date Group* Kind* ShortNames* Established:boolean*",
      cells: customResourceDefinitionCells,
      printedFields: CRD_PRINTED_FIELDS,
      printedBefore: { change: "CRDColumns", columns: "Name/name Created_At:date", cells: defaultCells },
    },
  },
  defaults: apiextensionsDefaults,
};
