/** DELETE of one object: options from the body, or from the query where there is none. */
import { hasCode } from "@quorate/base";
import {
  badRequest,
  type GroupVersionKind,
  goJsonError,
  goQuote,
  type JsonObject,
  StatusError,
  success,
  unclassified,
} from "@quorate/object";
import { decodeProtobuf, parseApiVersion, unwrapProtobuf, wrapProtobuf } from "@quorate/schema";
import { bodyEncoding } from "../body/body-format.ts";
import { type Body, check, parseBody, prepareBody } from "../body/decode-object.ts";
import { readBody } from "../body/read-body.ts";
import {
  deleteOptionsFromBody,
  deleteOptionsFromQuery,
  type ParsedDelete,
  UNSAFE_OPTION,
} from "../request/delete-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { OBJECT_OFFER } from "../response/media-type.ts";
import { STATUS_KIND } from "../response/send-status.ts";
import { type WriteKind, writeContext } from "./admit.ts";
import { deleteUnsafely } from "./delete-unsafely.ts";

const DELETE_OPTIONS: GroupVersionKind = { group: "meta.k8s.io", version: "v1", kind: "DeleteOptions" };

/**
 * Responds with a Success Status, or with the object if it still exists or its kind returns deleted objects.
 */
export async function deleteObject(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec, resource } = request;
  const media = api.representation.negotiate(exchange, OBJECT_OFFER, codec);
  const { options, dryRun, given } = await readDeleteOptions(request);
  const write: WriteKind = { operation: "DELETE", dryRun, options: given };
  const context = writeContext(request, write);
  if (given[UNSAFE_OPTION] === true) return deleteUnsafely(request, context, media);
  const result = await request.enterStore().delete(request.namespace, request.name, options, context);
  const { object, deleted } = result;
  // Compat: 202 only for clients that said they would not wait for the dependents.
  const status = !deleted && options.orphanDependents === false ? 202 : 200;
  if (resource.flags.deleteReturnsObject || !deleted) {
    return api.representation.sendObject(exchange, status, object, codec, media);
  }
  const uid = result.uid ?? object.metadataValue("uid") ?? "";
  const body = success(request.ref, request.name, uid) as unknown as JsonObject;
  if (api.schema.gates.hasChange("ResourceVersionInSuccess")) {
    body.metadata = { resourceVersion: String(object.revision) };
  }
  api.representation.sendValue(exchange, status, STATUS_KIND, body, { ...media, form: "" });
}

const ORPHANED_PODS =
  "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove " +
  "them or set propagationPolicy=Orphan to suppress this warning";

/** Reads the body, if there is one; warns of surprising defaults. */
export async function readDeleteOptions(request: ResourceRequest): Promise<ParsedDelete> {
  const parsed = await parseDeleteOptions(request);
  const { group, resource } = request.resource;
  const { propagationPolicy, orphanDependents } = parsed.options;
  const isSaid = propagationPolicy !== undefined || orphanDependents !== undefined;
  if (group === "batch" && resource === "jobs" && !isSaid) request.exchange.warn(ORPHANED_PODS);
  return parsed;
}

async function parseDeleteOptions(request: ResourceRequest): Promise<ParsedDelete> {
  const { api, exchange } = request;
  const bytes = await readBody(exchange, api.limits.bodyBytesMax);
  const hasUnsafeOption = api.schema.gates.isEnabled("AllowUnsafeMalformedObjectDeletion");
  if (bytes.length === 0) return deleteOptionsFromQuery(request.query, hasUnsafeOption);
  const encoding = bodyEncoding(exchange.headers["content-type"]);
  const reject = (message: string) =>
    badRequest(`DeleteOptions in version "v1" cannot be handled as a DeleteOptions: ${message}`);
  let body: JsonObject;
  try {
    body =
      encoding === "protobuf"
        ? decodeBinaryOptions(request, bytes)
        : check(api, parseOptions(request, await prepareBody(bytes, encoding)), DELETE_OPTIONS, reject)
            .object;
  } catch (error) {
    const isBad = error instanceof StatusError && error.status.code === 400;
    throw isBad && !api.schema.gates.hasChange("BadDeleteOptionsRejected")
      ? unclassified(error.message)
      : error;
  }
  exchange.audit?.sentValue({ kind: DELETE_OPTIONS.kind, apiVersion: "meta.k8s.io/v1", ...body });
  return deleteOptionsFromBody(body, hasUnsafeOption);
}

/**
 * Compat: a kind and version of any group are accepted, as clients send those of the resource's own group.
 */
function parseOptions({ api }: ResourceRequest, body: Body): JsonObject {
  const { bytes, encoding } = body;
  let value: JsonObject;
  try {
    value = parseBody(api, body, "DeleteOptions", "Ignore").value;
  } catch (error) {
    if (encoding !== "json" || !(error instanceof StatusError)) throw error;
    const why = goJsonError(bytes.toString("utf8"));
    throw badRequest(`couldn't get version/kind; json parse error: ${why}`);
  }
  const { kind = "DeleteOptions", apiVersion = "v1" } = value;
  if (kind === "DeleteOptions" && parseApiVersion(String(apiVersion)) !== undefined) return value;
  const what = `no kind ${goQuote(String(kind))} is registered for version ${goQuote(String(apiVersion))}`;
  throw badRequest(`${what} in scheme "pkg/runtime/scheme.go:111"`);
}

function decodeBinaryOptions({ api }: ResourceRequest, bytes: Buffer): JsonObject {
  try {
    const { message } = unwrapProtobuf(bytes);
    return decodeProtobuf(api.schema, wrapProtobuf(DELETE_OPTIONS, message));
  } catch (error) {
    if (!hasCode(error, "BadProtobuf", "BadValue")) throw error;
    throw badRequest(`the body is no DeleteOptions in protobuf: ${error.message}`);
  }
}
