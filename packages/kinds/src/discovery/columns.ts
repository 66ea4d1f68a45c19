/** Printer columns of EndpointSlices. */
import type { Masked } from "@quorate/schema";
import type { EndpointSlice } from "@quorate/schema/api/discovery/v1";
import { SHOWN_MAX } from "../core/service/columns.ts";
import { ageCell, type CellPrinter, listWithMore, NAME_AND_AGE, nameOf } from "../generic/columns.ts";

/** All that an EndpointSlice's row shows. */
export const SLICE_PRINTED_FIELDS = {
  ...NAME_AND_AGE,
  addressType: true,
  endpoints: { addresses: true },
  ports: { name: true, port: true },
} as const;

type PrintedSlice = Masked<EndpointSlice, typeof SLICE_PRINTED_FIELDS>;

/** The cells of an EndpointSlice, in the order of its columns. */
export const endpointSliceCells: CellPrinter<PrintedSlice> = (slice, nowMs) => {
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
