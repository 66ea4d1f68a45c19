/** Printer columns of Leases and LeaseCandidates. */
import type { Lease } from "@quorate/schema/api/coordination/v1";
import type { LeaseCandidate } from "@quorate/schema/api/coordination/v1beta1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a Lease, in the order of its columns. */
export const leaseCells: CellPrinter<Lease> = (lease, nowMs) => [
  nameOf(lease),
  lease.spec.holderIdentity ?? "",
  ageCell(lease, nowMs),
];

/** The cells of a LeaseCandidate, in the order of its columns. */
export const leaseCandidateCells: CellPrinter<LeaseCandidate> = (candidate, nowMs) => {
  const { leaseName, binaryVersion, emulationVersion = "" } = candidate.spec;
  return [nameOf(candidate), leaseName, binaryVersion, emulationVersion, ageCell(candidate, nowMs)];
};
