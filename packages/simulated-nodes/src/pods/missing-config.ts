/** The ConfigMaps and Secrets without which a kubelet starts no container, with the kubelet's messages. */
import { type ApiClient, ApiError } from "@quorate/client";
import {
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";

/** Why a container can't be created yet. */
export interface MissingConfig {
  /** A volume can't be mounted; otherwise the environment is incomplete. */
  readonly isVolume: boolean;
  readonly message: string;
}

interface Reference {
  readonly kind: "ConfigMap" | "Secret";
  /** With `name` or `secretName`, `optional`, and `key` or `items`. */
  readonly source: JsonObject;
  readonly volume?: string;
}

/** Every pod mounts it, but a control plane may run without the controller that publishes it. */
const ROOT_CA = "kube-root-ca.crt";

function referencesIn(holder: JsonObject, suffix: string, volume?: string): Reference[] {
  return [
    { kind: "ConfigMap" as const, source: objectIn(holder, `configMap${suffix}`), volume },
    { kind: "Secret" as const, source: objectIn(holder, `secret${suffix}`), volume },
  ].filter(({ source }) => !["", ROOT_CA].includes(nameOf(source)) && !isTrueIn(source, "optional"));
}

function nameOf(source: JsonObject): string {
  return stringIn(source, "name") || stringIn(source, "secretName");
}

/** Like a kubelet, it leaves out the volumes that no container mounts. */
function volumeReferences({ spec }: KubernetesObject): Reference[] {
  const mounted = [...objectsIn(spec, "initContainers"), ...objectsIn(spec, "containers")]
    .flatMap((container) => objectsIn(container, "volumeMounts"))
    .map((mount) => mount["name"]);
  return objectsIn(spec, "volumes")
    .filter((volume) => mounted.includes(volume["name"]))
    .flatMap((volume) =>
      [volume, ...objectsIn(objectIn(volume, "projected"), "sources")].flatMap((holder) =>
        referencesIn(holder, "", stringIn(volume, "name")),
      ),
    );
}

/** The first thing that the container lacks. `needsVolumes`: the pod's volumes are not mounted yet. */
export async function findMissingConfig(
  api: ApiClient,
  pod: KubernetesObject,
  container: JsonObject,
  needsVolumes: boolean,
): Promise<MissingConfig | undefined> {
  const { namespace } = pod.metadata;
  const references = [
    ...(needsVolumes ? volumeReferences(pod) : []),
    ...objectsIn(container, "envFrom").flatMap((one) => referencesIn(one, "Ref")),
    ...objectsIn(container, "env").flatMap((one) => referencesIn(objectIn(one, "valueFrom"), "KeyRef")),
  ];
  const read = new Map<string, KubernetesObject | string>();
  for (const { kind, source, volume } of references) {
    const [noun, name] = [kind.toLowerCase(), nameOf(source)];
    const path = `/api/v1/namespaces/${namespace}/${noun}s/${encodeURIComponent(name)}`;
    const found =
      read.get(path) ??
      (await api.call("GET", path).catch((error: Error) => {
        return error instanceof ApiError && error.code === 404
          ? `${noun} "${name}" not found`
          : error.message;
      }));
    read.set(path, found);
    const absent = [source, ...objectsIn(source, "items")]
      .map((one) => stringIn(one, "key"))
      .find(
        (key) => key !== "" && !["data", "binaryData"].some((map) => hasField(objectIn(found, map), key)),
      );
    if (typeof found !== "string" && absent === undefined) continue;
    const why =
      typeof found === "string" ? found : `couldn't find key ${absent} in ${kind} ${namespace}/${name}`;
    if (volume === undefined) return { isVolume: false, message: why };
    return { isVolume: true, message: `MountVolume.SetUp failed for volume "${volume}" : ${why}` };
  }
  return undefined;
}
