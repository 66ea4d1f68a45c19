/** The kinds of the coordination.k8s.io API group. */
import type { ApiGroup } from "../api-group.ts";
import { leaseCandidateCells, leaseCells } from "./columns.ts";
import { validateLease } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const coordinationGroup: ApiGroup = {
  name: "coordination.k8s.io",
  kinds: {
    Lease: {
      validate: validateLease,
      columns: "Name/name Holder Age",
      cells: leaseCells,
    },
    LeaseCandidate: {
      columns: "Name/name LeaseName BinaryVersion EmulationVersion Age",
      cells: leaseCandidateCells,
    },
  },
};
