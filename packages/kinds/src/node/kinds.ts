/** The kinds of the node.k8s.io API group. */

import type { RuntimeClass } from "@quorate/schema/api/node/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { runtimeClassCells } from "./columns.ts";
import { validateRuntimeClass, validateRuntimeClassUpdate } from "./validation.ts";
import { runtimeClassWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const nodeGroup: ApiGroup = {
  name: "node.k8s.io",
  kinds: {
    RuntimeClass: defineKind<RuntimeClass>({
      checksNameOnUpdate: true,
      validate: validateRuntimeClass,
      validateUpdate: validateRuntimeClassUpdate,
      warnings: runtimeClassWarnings,
      columns: "Name/name Handler Age",
      cells: runtimeClassCells,
    }),
  },
};
