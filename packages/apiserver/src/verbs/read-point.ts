/**
 * The read options of a get. `asOf` reads the past, which kube-apiserver shows only through list and watch,
 * so it needs one of these permissions on the object's name as well as `get`.
 */
import { type AccessAttributes, forbiddenRequest, impersonatedOn, type UserInfo } from "@quorate/auth";
import { FieldSelector, goQuote, invalid, invalidObject, type StatusError } from "@quorate/object";
import type { ReadPoint } from "@quorate/registry";
import { parseReadPoint } from "../request/list-options.ts";
import type { ResourceRequest } from "../resource-request.ts";

const HINT = "asOf reads earlier revisions, which needs list or watch on this name";

/** Throws a 400 for bad parameters; rejects with a 403 where the user may not read the past. */
export function readPointOf(request: ResourceRequest): ReadPoint | undefined | Promise<ReadPoint> {
  const version = request.query.text1("resourceVersion");
  if (
    version !== "" &&
    !/^\d+$/.test(version) &&
    request.api.schema.gates.hasChange("BadGetVersionInvalid")
  ) {
    const why = `strconv.ParseUint: parsing ${goQuote(version)}: invalid syntax`;
    const { group, resource } = request.resource;
    throw invalidObject({ group, kind: resource }, request.name, [invalid("resourceVersion", version, why)]);
  }
  const point = parseReadPoint(request.query);
  // A stale read injected by a test is not the client's request for the past.
  if (point?.resourceVersionMatch !== "Exact" || request.exchange.faults?.asOf !== undefined) return point;
  return requireHistory(request).then(() => point);
}

async function requireHistory(request: ResourceRequest): Promise<void> {
  const { info, name, namespace } = request;
  const byName = new FieldSelector([{ field: "metadata.name", operator: "=", value: name }]);
  const whole = { ...info, subresource: "", namespace, fieldSelector: byName.toString() };
  const refusal = await denialOf(request, { ...whole, verb: "list" });
  if (refusal === undefined) return;
  // `watch/namespaces/NAME` is authorized inside that namespace.
  if (await denialOf(request, { ...whole, verb: "watch", namespace: info.namespace })) throw refusal;
}

async function denialOf(
  { api, exchange, user }: ResourceRequest,
  wanted: AccessAttributes,
): Promise<StatusError | undefined> {
  const checks: [UserInfo, AccessAttributes][] = [[user, wanted]];
  const { requester, constraint = "" } = exchange.impersonation ?? {};
  if (requester && constraint !== "") checks.push([requester, impersonatedOn(constraint, wanted)]);
  for (const [who, what] of checks) {
    const { decision } = await api.authorizer.authorize(who, what);
    if (decision !== "allow") return forbiddenRequest(who, what, HINT);
  }
  return undefined;
}
