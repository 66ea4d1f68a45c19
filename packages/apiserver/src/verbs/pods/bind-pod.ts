/**
 * pods/binding and the legacy bindings resource: the scheduler assigns a pod to a node. A binding is
 * permanent.
 */
import type { FeatureGates } from "@quorate/base/feature-gates";
import { dropInitContainerAnnotations } from "@quorate/kinds";
import {
  badRequest,
  bindNamespace,
  checkDns1123Subdomain,
  conflict,
  type FieldError,
  type GroupVersionKind,
  invalid,
  type KubernetesObject,
  listIn,
  notSupported,
  objectIn,
  required,
  stringIn,
  textOf,
  unclassified,
} from "@quorate/object";
import { FieldErrors, validateAnnotations } from "@quorate/schema";
import type { ResourceRequest } from "../../resource-request.ts";
import { PLAIN_OFFER } from "../../response/media-type.ts";
import { admissionRequest, mutate, type WriteKind } from "../admit.ts";
import { readSent } from "../read-sent.ts";
import { sendSuccess } from "../send-success.ts";
import { setPodCondition } from "./pod-condition.ts";

const BINDING: GroupVersionKind = { group: "", version: "v1", kind: "Binding" };
const BINDING_REF = { group: "", resource: "pods/binding" };

/** POST of a Binding; where the path names no pod, the body does. */
export async function bindPod(request: ResourceRequest): Promise<void> {
  const { api, exchange } = request;
  const media = api.representation.negotiate(exchange, PLAIN_OFFER);
  const { object: binding, options } = await readSent(request, BINDING, "CreateOptions");
  bindNamespace(binding, request.namespace);
  const name = request.name || (binding.metadata.name ?? "");
  const { dryRun, given } = options;
  const write: WriteKind = { operation: "CREATE", dryRun, kind: BINDING, options: given };
  await mutate(request, write, binding, undefined);
  if (name !== binding.metadata.name) {
    throw badRequest("name in URL does not match name in Binding object");
  }
  requireValid(binding, api.schema.gates);
  await api.admission.validate(admissionRequest(request, write, binding, undefined));
  const context = request.writeContext("binding", options.dryRun);
  const { object } = await api.stores
    .store("", "pods")
    .update(
      request.namespace,
      name,
      (pod) => assign(pod as KubernetesObject, binding, api.clock.wallMs(), api.schema.gates),
      context,
      { isSparse: true, preconditions: binding.metadata },
    );
  sendSuccess(request, media, object.revision);
}

/** Compat: kube-apiserver reports an invalid Binding as an unclassified 500. */
function requireValid(binding: KubernetesObject, gates: FeatureGates): void {
  const target = objectIn(binding, "target");
  const kind = stringIn(target, "kind");
  const errors: FieldError[] = [];
  const name = stringIn(target, "name");
  const isNode = kind === "" || kind === "Node";
  if (!isNode) errors.push(notSupported("target.kind", kind, ["Node", "<empty>"]));
  if (name === "") errors.push(required("target.name", ""));
  else if (isNode && gates.hasChange("BindingTargetValidated"))
    errors.push(...checkDns1123Subdomain(name).map((why) => invalid("target.name", name, why)));
  if (gates.hasChange("BindingMetadataValidated")) {
    validateAnnotations(binding.metadata.annotations, "metadata.annotations", errors);
    const ofLabels = new FieldErrors(gates);
    ofLabels.labels(binding.metadata.labels ?? {}, "metadata.labels");
    errors.push(...ofLabels.list);
  }
  if (errors.length === 0) return;
  const texts = errors.map(textOf);
  throw unclassified(texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`);
}

function assign(
  pod: KubernetesObject,
  binding: KubernetesObject,
  nowMs: number,
  gates: FeatureGates,
): KubernetesObject {
  const { name = "" } = pod.metadata;
  const wanted = binding.metadata;
  if (pod.metadata.deletionTimestamp) {
    throw reject(name, `pod ${name} is being deleted, cannot be assigned to a host`);
  }
  const bound = stringIn(pod.spec, "nodeName");
  if (bound !== "") throw reject(name, `pod ${name} is already assigned to node "${bound}"`);
  if (listIn(pod.spec, "schedulingGates").length > 0) {
    throw reject(name, `pod ${name} has non-empty .spec.schedulingGates`);
  }
  pod.spec ??= {};
  pod.spec.nodeName = stringIn(objectIn(binding, "target"), "name");
  if (wanted.annotations) pod.metadata.annotations = { ...pod.metadata.annotations, ...wanted.annotations };
  dropInitContainerAnnotations(pod.metadata);
  if (wanted.labels && gates.isEnabled("PodTopologyLabelsAdmission")) {
    pod.metadata.labels = { ...pod.metadata.labels, ...wanted.labels };
  }
  pod.status ??= {};
  const { status } = pod;
  if (gates.isEnabled("ClearingNominatedNodeNameAfterBinding")) delete status.nominatedNodeName;
  setPodCondition(status, { type: "PodScheduled", status: "True" }, nowMs);
  return pod;
}

function reject(name: string, why: string): Error {
  return conflict(BINDING_REF, name, why);
}
