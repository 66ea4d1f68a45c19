/** Printer columns of the kinds of Dynamic Resource Allocation (DRA). */

import { ageOf, hasField, listIn, objectIn, stringIn } from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a ResourceClaim, in the order of its columns. */
export const resourceClaimCells: CellPrinter = (object, nowMs) => {
  const isDeleted = object.metadata.deletionTimestamp !== undefined;
  const states = isDeleted ? ["deleted"] : [];
  if (hasField(object.status, "allocation")) {
    states.push("allocated");
    if (listIn(object.status, "reservedFor").length > 0) states.push("reserved");
  } else if (!isDeleted) states.push("pending");
  return [nameOf(object), states.join(","), ageCell(object, nowMs)];
};

/** The cells of a ResourceSlice, in the order of its columns. */
export const resourceSliceCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.spec, "nodeName"),
  stringIn(object.spec, "driver"),
  stringIn(objectIn(object.spec, "pool"), "name"),
  ageCell(object, nowMs),
];

/** The cells of a DeviceTaintRule, in the order of its columns. */
export const deviceTaintRuleCells: CellPrinter = (object, nowMs) => {
  const taint = objectIn(object.spec, "taint");
  const added = stringIn(taint, "timeAdded");
  return [
    nameOf(object),
    stringIn(taint, "key"),
    stringIn(taint, "value"),
    stringIn(taint, "effect"),
    added === "" ? "" : ageOf(added, nowMs),
    ageCell(object, nowMs),
  ];
};
