/** The kinds of the node.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { runtimeClassCells } from "./columns.ts";
import { validateRuntimeClass, validateRuntimeClassUpdate } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const nodeGroup: ApiGroup = {
  name: "node.k8s.io",
  kinds: {
    RuntimeClass: {
      validate: validateRuntimeClass,
      validateUpdate: validateRuntimeClassUpdate,
      columns: "Name/name Handler Age",
      cells: runtimeClassCells,
    },
  },
};
