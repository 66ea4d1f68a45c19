/** Validates what a KMS plugin returns for a key: all of it is stored with each value, so it is bounded. */
import { checkDns1123Subdomain } from "@quorate/object";
import type { Annotations, EncryptedObject } from "./kms-messages.ts";

const KEY_ID_BYTES_MAX = 1024;
const SOURCE_BYTES_MAX = 1024;
const ANNOTATION_BYTES_MAX = 32 * 1024;

/** Throws an Error in kube-apiserver's words. */
export function checkKmsKey(
  key: Pick<EncryptedObject, "keyId" | "source" | "annotations" | "sourceType">,
): void {
  const { keyId, source, annotations, sourceType } = key;
  if (sourceType !== 0 && sourceType !== 1) throw new Error(`unknown encryptedDEKSourceType: ${sourceType}`);
  if (source.length === 0) {
    throw new Error("failed to validate encrypted DEK source: encrypted DEK source is empty");
  }
  if (source.length > SOURCE_BYTES_MAX) {
    const text = `encrypted DEK source is ${source.length} bytes, which exceeds the max size of`;
    throw new Error(`failed to validate encrypted DEK source: ${text} ${SOURCE_BYTES_MAX}`);
  }
  const wrong = keyIdProblem(keyId);
  if (wrong) throw new Error(`failed to validate key id: ${wrong.text}`);
  checkAnnotations(annotations);
}

/** Why an id can't be used, with the code that metrics have for it. */
export function keyIdProblem(
  keyId: string,
): { readonly code: "empty" | "too_long"; readonly text: string } | undefined {
  if (keyId === "") return { code: "empty", text: "keyID is empty" };
  const bytes = Buffer.byteLength(keyId);
  if (bytes <= KEY_ID_BYTES_MAX) return undefined;
  return {
    code: "too_long",
    text: `keyID is ${bytes} bytes, which exceeds the max size of ${KEY_ID_BYTES_MAX}`,
  };
}

function checkAnnotations(annotations: Annotations): void {
  let bytes = 0;
  for (const [name, value] of Object.entries(annotations)) {
    bytes += Buffer.byteLength(name) + value.length;
    const problems = checkDns1123Subdomain(name);
    if (!name.includes(".")) {
      problems.push("should be a domain with at least two segments separated by dots");
    }
    if (problems.length > 0) {
      const text = `annotations: Invalid value: ${JSON.stringify(name)}: ${problems.join(", ")}`;
      throw new Error(`failed to validate annotations: ${text}`);
    }
  }
  if (bytes > ANNOTATION_BYTES_MAX) {
    const text = `total size of annotations is ${bytes}, which exceeds the max size of`;
    throw new Error(`failed to validate annotations: ${text} ${ANNOTATION_BYTES_MAX}`);
  }
}
