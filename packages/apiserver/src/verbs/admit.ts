/**
 * Admission around a write: mutating plugins run on the object that the client sent, validating ones as a
 * callback that the store runs on what it is about to write. For a deletion both run once the store has found
 * the object.
 */
import type { AdmissionRequest, Operation } from "@quorate/admission";
import {
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  ownershipError,
} from "@quorate/object";
import type { WriteContext } from "@quorate/registry";
import type { SubresourceName } from "@quorate/schema";
import { dropRepeatedOwners } from "../body/owner-references.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { traceparentOf } from "../timing/request-tracer.ts";
import { STAGE } from "../timing/stage-times.ts";

/** The attributes of a write, for admission. */
export interface WriteKind {
  readonly operation: Operation;
  readonly dryRun: boolean;
  /** Kind of the body; the resource's where absent. */
  readonly kind?: GroupVersionKind;
  /** The client's options; absent for CONNECT. */
  readonly options?: JsonObject;
  /** The name in the body of a create; if plugins change it, only the object changes. */
  readonly name?: string | undefined;
}

const OPTIONS_KINDS: Readonly<Record<Operation, string>> = {
  CREATE: "CreateOptions",
  UPDATE: "UpdateOptions",
  DELETE: "DeleteOptions",
  CONNECT: "",
};

/** What plugins see of a write; `oldObject` is absent for a create, `object` for a delete. */
export function admissionRequest(
  request: ResourceRequest,
  write: WriteKind,
  object: KubernetesObject | undefined,
  oldObject: KubernetesObject | undefined,
): AdmissionRequest {
  const { exchange } = request;
  const { operation, options } = write;
  return {
    operation,
    resource: request.resource,
    subresource: request.subresource?.name ?? "",
    kind: write.kind ?? request.kind,
    namespace: request.namespace,
    name: request.name || write.name || nameIn(object),
    user: request.user,
    verb: request.info.verb,
    dryRun: write.dryRun,
    options: options && { ...options, kind: OPTIONS_KINDS[operation], apiVersion: "meta.k8s.io/v1" },
    object,
    oldObject,
    origin: request,
    timeLeftMs: () => request.timeLeftMs,
    warn: (text) => exchange.warn(text),
    annotate: (key, value, level) => exchange.audit?.annotate(key, value, level),
    traceparent: exchange.timing.trace && traceparentOf(exchange.timing.trace),
    isWebhookDown: exchange.faults?.isWebhookDown,
    waitedFor: (kind, name, ms) => exchange.timing.waitedFor(kind, name, ms),
  };
}

/** The options of a connection have no metadata. */
function nameIn(object: KubernetesObject | undefined): string {
  return object?.metadata?.name ?? "";
}

/** Runs the mutating plugins; `object` is changed in place. */
export function mutate(
  request: ResourceRequest,
  write: WriteKind,
  object: KubernetesObject,
  oldObject: KubernetesObject | undefined,
): void | Promise<void> {
  const { exchange, resource, subresource } = request;
  const target = { operation: write.operation, resource, subresource: subresource?.name ?? "" };
  const dropRepeated = () => dropRepeatedOwners(exchange, object, " after mutating admission happens");
  if (!request.api.admission.mutates(target)) return dropRepeated();
  const before = exchange.timing.enter(STAGE.admission);
  const managedFields = object.metadata?.managedFields;
  const pending = request.api.admission.mutate(admissionRequest(request, write, object, oldObject));
  const finish = () => {
    exchange.timing.enter(before);
    if (object.metadata?.managedFields !== managedFields) keepReadable(request, object, managedFields);
    dropRepeated();
  };
  return pending === undefined ? finish() : pending.then(finish);
}

/** Restores managedFields that a plugin has corrupted: an old client drops fields that it does not know. */
function keepReadable(
  { exchange }: ResourceRequest,
  { metadata }: KubernetesObject,
  managedFields: KubernetesObject["metadata"]["managedFields"],
): void {
  const why = ownershipError(metadata.managedFields);
  if (why === undefined) return;
  if (managedFields === undefined) delete metadata.managedFields;
  else metadata.managedFields = managedFields;
  const what = ".metadata.managedFields was in an invalid state after admission";
  const cause = "this could be caused by an outdated mutating admission controller";
  exchange.warn(`${what}; ${cause}; please fix your requests: ${why}`);
}

/** The store's context of a write, including the admission callback if any plugin applies. */
export function writeContext(request: ResourceRequest, write: WriteKind): WriteContext {
  const subresource = (request.subresource?.name ?? "") as SubresourceName;
  return request.writeContext(subresource, write.dryRun, lateAdmission(request, write, subresource));
}

function lateAdmission(
  request: ResourceRequest,
  write: WriteKind,
  subresource: string,
): WriteContext["admit"] {
  const { exchange, api } = request;
  const { admission } = api;
  const target = { operation: write.operation, resource: request.resource, subresource };
  if (write.operation === "DELETE") {
    if (!admission.mutates(target) && !admission.validates(target)) return undefined;
    return (_next, current, grace) => admitDeletion(request, write, current!, grace);
  }
  // Safety: an update or apply may turn out to create, to which other rules apply.
  if (!admission.validates(target) && !admission.validates({ ...target, operation: "CREATE" }))
    return undefined;
  return async (next, current) => {
    const before = exchange.timing.enter(STAGE.admission);
    const operation = current === undefined ? "CREATE" : write.operation;
    const told = operation === write.operation ? write : { ...write, operation };
    const pending = admission.validate(admissionRequest(request, told, next, current));
    if (pending !== undefined) await pending;
    exchange.timing.enter(before);
  };
}

async function admitDeletion(
  request: ResourceRequest,
  write: WriteKind,
  current: KubernetesObject,
  graceSeconds: number | undefined,
): Promise<void> {
  const { exchange, api } = request;
  const { admission } = api;
  const before = exchange.timing.enter(STAGE.admission);
  const options = graceSeconds === undefined ? {} : { gracePeriodSeconds: graceSeconds };
  const told = { ...write, options: { ...write.options, ...options } };
  const admitted = admissionRequest(request, told, undefined, current);
  await admission.mutate(admitted);
  await admission.validate(admitted);
  exchange.timing.enter(before);
}
