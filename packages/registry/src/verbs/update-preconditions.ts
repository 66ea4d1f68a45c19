/** The preconditions of an update, and the 409 with which kube-apiserver's storage layer refuses a write. */
import { conflict, type ObjectMeta, type StatusError } from "@quorate/object";
import { objectKey } from "../object-key.ts";
import type { UpdateOptions } from "../resource-store.ts";
import type { WriteEnvironment } from "./write-environment.ts";

/** Which object is meant. */
interface Target {
  readonly namespace: string;
  readonly name: string;
}

const CHECKED = [
  ["UID", "uid"],
  ["ResourceVersion", "resourceVersion"],
] as const;

/** Throws a 409 unless `current`, undefined for an absent object, has the values that are not empty. */
export function checkUpdatePreconditions(
  environment: WriteEnvironment,
  request: Target & { readonly options: UpdateOptions },
  current: ObjectMeta | undefined,
): void {
  const { preconditions } = request.options;
  if (preconditions === undefined) return;
  for (const [what, field] of CHECKED) {
    const [wanted, actual] = [preconditions[field], current?.[field] ?? ""];
    if (!wanted || wanted === actual) continue;
    const why = `${what} in precondition: ${wanted}, ${what} in object meta: ${actual}`;
    throw storageConflict(environment, request, `Precondition failed: ${why}`);
  }
}

/** Compat: controllers search for "StorageError: invalid object" to learn that their object is gone. */
export function storageConflict(
  { resource, writer }: Pick<WriteEnvironment, "resource" | "writer">,
  { namespace, name }: Target,
  why: string,
): StatusError {
  const where = `Key: ${writer.prefix}${objectKey(resource, namespace, name)}, ResourceVersion: 0`;
  const text = `StorageError: invalid object, Code: 4, ${where}, AdditionalErrorMsg: ${why}`;
  return conflict(resource, name, text);
}
