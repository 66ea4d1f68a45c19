/** Printer columns of EndpointSlices. */
import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";
import { SHOWN_MAX } from "../core/service/columns.ts";
import { ageCell, type CellPrinter, listWithMore, nameOf } from "../generic/columns.ts";

/** The cells of an EndpointSlice, in the order of its columns. */
export const endpointSliceCells: CellPrinter<EndpointSlice> = (slice, nowMs) => {
  const ports = slice.ports?.map(({ port, name }) => String(port ?? name ?? "*")) ?? [];
  const addresses = slice.endpoints?.flatMap((endpoint) => endpoint.addresses ?? []) ?? [];
  return [
    nameOf(slice),
    slice.addressType,
    listWithMore(ports, SHOWN_MAX, "") || "<unset>",
    listWithMore(addresses, SHOWN_MAX, "<unset>"),
    ageCell(slice, nowMs),
  ];
};
