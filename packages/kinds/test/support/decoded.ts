/** Rules see objects as decoding leaves them: with every field that is never omitted. */
import type { KubernetesObject } from "@quorate/object";
import { builtinSchema } from "../../src/builtin-schema.ts";

const schema = builtinSchema();

/** A normalised copy without defaults; `object` needs its kind and apiVersion. */
export function decoded(object: object): KubernetesObject {
  const { apiVersion, kind } = object as KubernetesObject;
  const [version, group = ""] = (apiVersion ?? "").split("/").reverse();
  const resource = [...schema.resources()].find(
    (one) => one.group === group && one.version === version && one.kind === kind,
  );
  return schema.kindOf(resource!).check(structuredClone(object)).object as unknown as KubernetesObject;
}
