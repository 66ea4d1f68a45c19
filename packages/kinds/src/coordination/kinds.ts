/** The kinds of the coordination.k8s.io API group. */
import { checkConfigKey } from "@quorate/object";
import type { Lease } from "@quorate/schema/api/coordination/v1";
import type { LeaseCandidate } from "@quorate/schema/api/coordination/v1beta1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { leaseCandidateCells, leaseCells } from "./columns.ts";
import { validateLease, validateLeaseCandidate } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const coordinationGroup: ApiGroup = {
  name: "coordination.k8s.io",
  kinds: {
    Lease: defineKind<Lease>({
      validate: validateLease,
      columns: "Name/name Holder Age",
      cells: leaseCells,
    }),
    LeaseCandidate: defineKind<LeaseCandidate>({
      checkName: checkConfigKey,
      validate: (candidate) => validateLeaseCandidate(candidate),
      validateUpdate: validateLeaseCandidate,
      columns: "Name/name LeaseName BinaryVersion EmulationVersion Age",
      cells: leaseCandidateCells,
    }),
  },
};
