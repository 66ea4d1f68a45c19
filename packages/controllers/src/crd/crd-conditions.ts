/** The status conditions of a CRD, with kube-apiserver's reasons and messages. */

import { approvalCondition, type CrdCondition, hasUsableBundle, structuralCondition } from "@quorate/crd";
import {
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { decideNames, type TakenNames } from "./accepted-names.ts";

/** Writes accepted names and conditions into the status, in place; false if unchanged. */
export function updateCrdStatus(crd: KubernetesObject, taken: TakenNames, now: string): boolean {
  const before = crd.status ?? {};
  const { names, conflict } = decideNames(
    objectIn(crd.spec, "names"),
    objectIn(before, "acceptedNames"),
    taken,
  );
  const conditions = [...objectsIn(before, "conditions")];
  const set = (condition: CrdCondition | undefined) => {
    if (condition !== undefined) setCondition(conditions, condition, now);
  };
  set({
    type: "NamesAccepted",
    status: conflict === undefined ? "True" : "False",
    reason: conflict?.reason ?? "NoConflicts",
    message: conflict?.message ?? "no conflicts found",
  });
  const wasEstablished = conditions.some((one) => one.type === "Established" && one.status === "True");
  if (!wasEstablished) set(establishedCondition(crd, conflict === undefined));
  set(approvalCondition(crd));
  const structural = structuralCondition(crd);
  if (structural !== undefined) set(structural);
  const kept =
    structural === undefined ? conditions.filter(({ type }) => type !== "NonStructuralSchema") : conditions;
  const next: JsonObject = { ...before, conditions: kept, acceptedNames: names };
  if (jsonEqual(next, before)) return false;
  crd.status = next;
  return true;
}

/** For a CRD that is not established yet. */
function establishedCondition(crd: KubernetesObject, isAccepted: boolean): CrdCondition {
  const type = "Established";
  if (!isAccepted) {
    return { type, status: "False", reason: "NotAccepted", message: "not all names are accepted" };
  }
  if (!hasUsableBundle(crd)) {
    const message = "The conversion webhook CABundle is invalid";
    return { type, status: "False", reason: "InvalidCABundle", message };
  }
  const message = "the initial names have been accepted";
  return { type, status: "True", reason: "InitialNamesAccepted", message };
}

function setCondition(conditions: JsonObject[], wanted: CrdCondition, now: string): void {
  const at = conditions.findIndex(({ type }) => type === wanted.type);
  const known = conditions[at];
  const isSame = known !== undefined && known.status === wanted.status;
  const time = isSame ? stringIn(known, "lastTransitionTime") || now : now;
  const { type, status, reason, message } = wanted;
  const condition: JsonObject = { ...known, type, status, lastTransitionTime: time, reason, message };
  if (known === undefined) conditions.push(condition);
  else conditions[at] = condition;
}
