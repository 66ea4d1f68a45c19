/** The authorities (`caBundle`) by which a webhook that converts a custom resource is known. */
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

/** Whether a definition's `caBundle` is absent or holds at least one readable certificate. */
export function hasUsableBundle(definition: KubernetesObject): boolean {
  const bundle = bundleOf(definition.spec);
  if (bundle === "") return true;
  return [...decodePem(Buffer.from(bundle, "base64").toString("latin1"))].some(
    (block) =>
      block.type === "CERTIFICATE" && !block.hasHeaders && maybeParseCertificate(block.bytes) !== undefined,
  );
}

/** Findings where an established definition would lose its usable bundle; before that a condition tells. */
export function bundleErrors(
  definition: KubernetesObject,
  current: KubernetesObject | undefined,
): FieldError[] {
  const isEstablished = objectsIn(current?.status, "conditions").some(
    ({ type, status }) => type === "Established" && status === "True",
  );
  if (!current || !isEstablished || hasUsableBundle(definition) || !hasUsableBundle(current)) return [];
  return [invalid(FIELD, bundleOf(definition.spec), "must hold at least one certificate in PEM")];
}

function bundleOf(spec: JsonObject | undefined): string {
  const webhook = objectIn(objectIn(spec, "conversion"), "webhook");
  return stringIn(objectIn(webhook, "clientConfig"), "caBundle");
}
