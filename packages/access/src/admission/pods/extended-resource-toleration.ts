/**
 * ExtendedResourceToleration: pods that ask for an extended resource (GPUs, ...) tolerate the taint that
 * keeps its nodes free for them.
 */
import { checkQualifiedName, jsonEqual, objectIn, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../admission.ts";
import { isObjectOf } from "../target.ts";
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
    for (const key of [...new Set(names)].sort()) {
      const toleration = { key, operator: "Exists", effect: "NoSchedule" };
      const own = objectsIn(spec, "tolerations");
      if (own.some((one) => jsonEqual(one, toleration))) continue;
      const isReplaced = (one: (typeof own)[number]) =>
        stringIn(one, "key") === key &&
        ["operator", "effect"].every((name) => {
          return stringIn(one, name) === toleration[name as "operator"];
        });
      spec!["tolerations"] = [...own.filter((one) => !isReplaced(one)), toleration];
    }
  }
}

/** Whether a resource is one of the cluster's own: `example.com/gpu`. */
function isExtended(name: string): boolean {
  if (!name.includes("/") || name.includes("kubernetes.io/") || name.startsWith("requests.")) return false;
  return checkQualifiedName(`requests.${name}`).length === 0;
}
