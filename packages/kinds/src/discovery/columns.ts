/** Printer columns of EndpointSlices. */

import { hasField, numberIn, objectsIn, stringIn, stringsIn } from "@quorate/object";
import { SHOWN_MAX } from "../core/service/columns.ts";
import { ageCell, type CellPrinter, listWithMore, nameOf, or } from "../generic/columns.ts";

/** The cells of an EndpointSlice, in the order of its columns. */
export const endpointSliceCells: CellPrinter = (object, nowMs) => {
  const ports = objectsIn(object, "ports").map((port) =>
    hasField(port, "port") ? String(numberIn(port, "port")) : or(stringIn(port, "name"), "*"),
  );
  const addresses = objectsIn(object, "endpoints").flatMap((endpoint) => stringsIn(endpoint, "addresses"));
  return [
    nameOf(object),
    stringIn(object, "addressType"),
    listWithMore(ports, SHOWN_MAX, "<unset>"),
    listWithMore(addresses, SHOWN_MAX, "<unset>"),
    ageCell(object, nowMs),
  ];
};
