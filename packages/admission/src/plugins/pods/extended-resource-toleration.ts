/**
 * ExtendedResourceToleration: pods that request an extended resource (GPUs, ...) tolerate the taint that
 * keeps its nodes free for them.
 */
import { checkQualifiedName, type JsonObject, JsonSet, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { isObjectOf } from "../../target.ts";
import { containersOf } from "./pod-containers.ts";

/** Adds a toleration for each resource. */
export class ExtendedResourceToleration implements AdmissionPlugin {
  readonly name = "ExtendedResourceToleration";

  concerns(target: AdmissionTarget): boolean {
    return (target.operation === "CREATE" || target.operation === "UPDATE") && isObjectOf(target, "", "pods");
  }

  mutate({ object }: AdmissionRequest): void {
    const { spec } = object!;
    const names = containersOf(spec, ["initContainers", "containers"]).flatMap(({ container }) =>
      Object.keys(objectIn(objectIn(container, "resources"), "requests")).filter(isExtended),
    );
    if (names.length === 0) return;
    const own = objectsIn(spec, "tolerations");
    const present = new JsonSet(own);
    const added = [...new Set(names)]
      .sort()
      .map(tolerationOf)
      .filter((one) => !present.has(one));
    if (added.length === 0) return;
    const keys = new Set(added.map(({ key }) => key));
    const isReplaced = (one: JsonObject) =>
      keys.has(stringIn(one, "key")) && one.operator === "Exists" && one.effect === "NoSchedule";
    spec!["tolerations"] = [...own.filter((one) => !isReplaced(one)), ...added];
  }
}

/** Whether it is an extended resource, like `example.com/gpu`. */
function isExtended(name: string): boolean {
  if (!name.includes("/") || name.includes("kubernetes.io/") || name.startsWith("requests.")) return false;
  return checkQualifiedName(`requests.${name}`).length === 0;
}

function tolerationOf(key: string) {
  return { key, operator: "Exists", effect: "NoSchedule" };
}
