/**
 * Requests that open a connection (exec, attach, portforward, the proxies). Their options are decoded once
 * from the URL and pass admission; the handler works from the admitted options, never from the URL.
 */
import { badRequest, goQuote, type JsonObject, type JsonValue, type KubernetesObject } from "@quorate/object";
import { apiVersionOf, type ValueTable } from "@quorate/schema";
import type { RequestQuery } from "../request/request-query.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { admissionRequest, type WriteKind } from "./admit.ts";
import { subpathOf } from "./proxy/proxied-path.ts";

/** `options` is a PodExecOptions, ServiceProxyOptions, ..., as admission has left it. */
export type ConnectHandler = (request: ResourceRequest, options: JsonObject) => Promise<void>;

const PORT_MAX = 65_535;

/** Wraps `handler` in admission. Throws a 400 for a dry run or bad options. */
export function connecting(handler: ConnectHandler): (request: ResourceRequest) => Promise<void> {
  return async (request) => {
    if (request.query.has("dryRun")) throw badRequest("dryRun is not supported");
    const options = connectOptions(request);
    const { admission } = request.api;
    const write: WriteKind = { operation: "CONNECT", dryRun: false, kind: request.subresource! };
    const admitted = admissionRequest(request, write, options as unknown as KubernetesObject, undefined);
    if (admission.mutates(admitted)) await admission.mutate(admitted);
    if (admission.validates(admitted)) await admission.validate(admitted);
    await handler(request, options);
  };
}

function connectOptions({ api, subresource, query, info }: ResourceRequest): JsonObject {
  const { group, version, kind } = subresource!;
  const options: JsonObject = {};
  for (const { name, value } of api.schema.typeOf({ group, version, kind }).fields) {
    if (query.has(name)) options[name] = optionOf(query, name, value);
  }
  if (info.subresource === "proxy") options.path = subpathOf(info);
  const given = { ...options, kind, apiVersion: apiVersionOf(group, version) };
  return api.schema.kindOf({ group, version, kind }).check(given).object;
}

function optionOf(query: RequestQuery, name: string, { type, elem }: ValueTable): JsonValue {
  if (type === "bool") return query.isTrue(name);
  if (type !== "list") return query.text1(name);
  const texts = query.all(name);
  // The only list of numbers is `ports`: `ports=80,81&ports=82`.
  return elem?.type === "string" ? texts : texts.flatMap((text) => text.split(",")).map(parsePort);
}

function parsePort(text: string): number {
  const isNumber = /^[0-9]+$/.test(text);
  if (isNumber && Number(text) <= PORT_MAX) return Number(text);
  const why = isNumber ? "value out of range" : "invalid syntax";
  throw badRequest(`cannot convert to []int32: strconv.ParseUint: parsing ${goQuote(text)}: ${why}`);
}
