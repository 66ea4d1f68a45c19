/** The CA bundle (`caBundle`) that verifies a CRD's conversion webhook. */
import {
  type FieldError,
  invalid,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { decodePem, maybeParseCertificate } from "@quorate/pki";

const FIELD = "spec.conversion.webhookClientConfig.caBundle";

/** Whether a CRD's `caBundle` is absent or holds at least one readable certificate. */
export function hasUsableBundle(crd: KubernetesObject): boolean {
  const bundle = bundleOf(crd.spec);
  if (bundle === "") return true;
  return [...decodePem(Buffer.from(bundle, "base64").toString("latin1"))].some(
    (block) =>
      block.type === "CERTIFICATE" && !block.hasHeaders && maybeParseCertificate(block.bytes) !== undefined,
  );
}

/** Errors if an established CRD would lose its usable CA bundle; until then a condition reports it. */
export function bundleErrors(crd: KubernetesObject, current: KubernetesObject | undefined): FieldError[] {
  const isEstablished = objectsIn(current?.status, "conditions").some(
    ({ type, status }) => type === "Established" && status === "True",
  );
  if (objectIn(crd.spec, "conversion").strategy !== "Webhook") return [];
  if (!current || !isEstablished || hasUsableBundle(crd) || !hasUsableBundle(current)) return [];
  const text = "unable to load root certificates: unable to parse bytes as PEM block";
  return [invalid(FIELD, bundleOf(crd.spec), text)];
}

function bundleOf(spec: JsonObject | undefined): string {
  const webhook = objectIn(objectIn(spec, "conversion"), "webhook");
  return stringIn(objectIn(webhook, "clientConfig"), "caBundle");
}
