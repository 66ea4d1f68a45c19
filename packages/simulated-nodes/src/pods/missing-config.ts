/** The ConfigMaps and Secrets without which a kubelet starts no container, with the kubelet's messages. */
import { type ApiClient, ApiError } from "@quorate/client";
import {
  envReferences,
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  volumeReferences,
} from "@quorate/object";

/** Why a container can't be created yet. */
export interface MissingConfig {
  /** A volume can't be mounted; otherwise the environment is incomplete. */
  readonly isVolume: boolean;
  readonly message: string;
}

/** Every pod mounts it, but a control plane may run without the controller that publishes it. */
const ROOT_CA = "kube-root-ca.crt";

/** The first thing that the container lacks. `needsVolumes`: the pod's volumes are not mounted yet. */
export async function findMissingConfig(
  api: ApiClient,
  pod: KubernetesObject,
  container: JsonObject,
  needsVolumes: boolean,
): Promise<MissingConfig | undefined> {
  const { namespace } = pod.metadata;
  const references = [...(needsVolumes ? volumeReferences(pod.spec) : []), ...envReferences(container)];
  const read = new Map<string, KubernetesObject | string>();
  for (const { kind, name, keys, volume } of references) {
    if (name === ROOT_CA) continue;
    const noun = kind.toLowerCase();
    const path = `/api/v1/namespaces/${namespace}/${noun}s/${encodeURIComponent(name)}`;
    const found =
      read.get(path) ??
      (await api.call("GET", path).catch((error: Error) => {
        return error instanceof ApiError && error.code === 404
          ? `${noun} "${name}" not found`
          : error.message;
      }));
    read.set(path, found);
    const absent = keys.find(
      (key) => !["data", "binaryData"].some((map) => hasField(objectIn(found, map), key)),
    );
    if (typeof found !== "string" && absent === undefined) continue;
    const why =
      typeof found === "string" ? found : `couldn't find key ${absent} in ${kind} ${namespace}/${name}`;
    if (volume === undefined) return { isVolume: false, message: why };
    return { isVolume: true, message: `MountVolume.SetUp failed for volume "${volume}" : ${why}` };
  }
  return undefined;
}
