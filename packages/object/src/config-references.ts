/** The ConfigMaps and Secrets that a pod requires: its references that are not optional. */

import { isTrueIn, objectIn, objectsIn, stringIn } from "./json-read.ts";
import type { JsonObject } from "./kubernetes-object.ts";

/** One reference, from a volume or from a container's environment. */
export interface ConfigReference {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
  /** The keys that it must have. */
  readonly keys: readonly string[];
  readonly volume?: string;
}

function referencesIn(holder: JsonObject, suffix: string, volume?: string): ConfigReference[] {
  return (["ConfigMap", "Secret"] as const).flatMap((kind) => {
    const source = objectIn(holder, `${kind === "Secret" ? "secret" : "configMap"}${suffix}`);
    const name = stringIn(source, "name") || stringIn(source, "secretName");
    if (name === "" || isTrueIn(source, "optional")) return [];
    const keys = [source, ...objectsIn(source, "items")].flatMap((one) => stringIn(one, "key") || []);
    return [{ kind, name, keys, volume }];
  });
}

/** Like a kubelet, it leaves out the volumes that no container mounts. */
export function volumeReferences(podSpec: unknown): ConfigReference[] {
  const mounted = new Set(
    [...objectsIn(podSpec, "initContainers"), ...objectsIn(podSpec, "containers")]
      .flatMap((container) => objectsIn(container, "volumeMounts"))
      .map((mount) => mount["name"]),
  );
  return objectsIn(podSpec, "volumes")
    .filter((volume) => mounted.has(volume["name"]))
    .flatMap((volume) =>
      [volume, ...objectsIn(objectIn(volume, "projected"), "sources")].flatMap((holder) =>
        referencesIn(holder, "", stringIn(volume, "name")),
      ),
    );
}

/** Those of `envFrom` and `env`. */
export function envReferences(container: JsonObject): ConfigReference[] {
  return [
    ...objectsIn(container, "envFrom").flatMap((one) => referencesIn(one, "Ref")),
    ...objectsIn(container, "env").flatMap((one) => referencesIn(objectIn(one, "valueFrom"), "KeyRef")),
  ];
}
