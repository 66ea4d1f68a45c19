/** All API objects that a pod refers to, and that its node therefore has to read. */

import { lookupTable } from "@quorate/base";
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";

const CONTAINER_LISTS = ["initContainers", "containers", "ephemeralContainers"];
/** Volume types that name a secret of the pod's namespace, with the field that names it. */
const SECRET_OF_VOLUME: Readonly<Record<string, (source: JsonObject) => string>> = lookupTable({
  azureFile: (source) => stringIn(source, "secretName"),
  cephfs: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  cinder: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  csi: (source) => stringIn(objectIn(source, "nodePublishSecretRef"), "name"),
  flexVolume: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  iscsi: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  rbd: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  scaleIO: (source) => stringIn(objectIn(source, "secretRef"), "name"),
  secret: (source) => stringIn(source, "secretName"),
  storageos: (source) => stringIn(objectIn(source, "secretRef"), "name"),
});

const CONTAINER_FIELDS = { envFrom: true, env: { valueFrom: true } } as const;

/** The field mask of all that `referencesOfPod` reads. */
export const POD_REFERENCE_FIELDS = {
  metadata: { name: true },
  spec: {
    serviceAccountName: true,
    imagePullSecrets: true,
    initContainers: CONTAINER_FIELDS,
    containers: CONTAINER_FIELDS,
    ephemeralContainers: CONTAINER_FIELDS,
    volumes: true,
    resourceClaims: true,
  },
  status: { resourceClaimStatuses: true, extendedResourceClaimStatus: true },
} as const;

/** `configmaps/name`, `secrets/name`, ...: all in the pod's namespace, each once. */
export function referencesOfPod(pod: KubernetesObject): string[] {
  const found = new Set<string>();
  const add = (resource: string, name: string): void => {
    if (name !== "") found.add(`${resource}/${name}`);
  };
  add("serviceaccounts", stringIn(pod.spec, "serviceAccountName"));
  for (const secret of objectsIn(pod.spec, "imagePullSecrets")) add("secrets", stringIn(secret, "name"));
  for (const list of CONTAINER_LISTS) {
    for (const container of objectsIn(pod.spec, list)) addEnvironment(container, add);
  }
  for (const volume of objectsIn(pod.spec, "volumes")) addVolume(pod, volume, add);
  addClaims(pod, add);
  return [...found];
}

type Add = (resource: string, name: string) => void;

function addEnvironment(container: JsonObject, add: Add): void {
  for (const source of objectsIn(container, "envFrom")) {
    add("configmaps", stringIn(objectIn(source, "configMapRef"), "name"));
    add("secrets", stringIn(objectIn(source, "secretRef"), "name"));
  }
  for (const variable of objectsIn(container, "env")) {
    const from = objectIn(variable, "valueFrom");
    add("configmaps", stringIn(objectIn(from, "configMapKeyRef"), "name"));
    add("secrets", stringIn(objectIn(from, "secretKeyRef"), "name"));
  }
}

function addVolume(pod: KubernetesObject, volume: JsonObject, add: Add): void {
  for (const type in volume) {
    const secretOf = SECRET_OF_VOLUME[type];
    if (secretOf) add("secrets", secretOf(objectIn(volume, type)));
  }
  add("configmaps", stringIn(objectIn(volume, "configMap"), "name"));
  for (const source of objectsIn(objectIn(volume, "projected"), "sources")) {
    add("configmaps", stringIn(objectIn(source, "configMap"), "name"));
    add("secrets", stringIn(objectIn(source, "secret"), "name"));
  }
  add("persistentvolumeclaims", stringIn(objectIn(volume, "persistentVolumeClaim"), "claimName"));
  if (hasField(volume, "ephemeral")) {
    add("persistentvolumeclaims", `${pod.metadata.name}-${stringIn(volume, "name")}`);
  }
}

/** Claims of a template have their names in the status, once they are created. */
function addClaims(pod: KubernetesObject, add: Add): void {
  const statuses = objectsIn(pod.status, "resourceClaimStatuses");
  const generated = new Map(statuses.map((status) => [status.name, status]));
  for (const claim of objectsIn(pod.spec, "resourceClaims")) {
    const naming = hasField(claim, "resourceClaimTemplateName") ? generated.get(claim.name) : claim;
    add("resourceclaims", stringIn(naming, "resourceClaimName"));
  }
  add("resourceclaims", stringIn(objectIn(pod.status, "extendedResourceClaimStatus"), "resourceClaimName"));
}
