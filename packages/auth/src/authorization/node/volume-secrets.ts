/** The secrets that a kubelet needs to mount a persistent volume. */
import { hasField, type JsonObject, type KubernetesObject, objectIn, stringIn } from "@quorate/object";

/** Types whose `secretRef` names a secret; without a namespace it is in the claim's. */
const WITH_SECRET_REF = ["cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"];
/** Secrets of CSI that the node side uses; those of controllers are not for kubelets. */
const CSI_REFS = ["nodePublishSecretRef", "nodeStageSecretRef", "nodeExpandSecretRef"];

/** `namespace/name` of each. */
export function secretsOfVolume({ spec }: KubernetesObject): string[] {
  const claimNamespace = stringIn(objectIn(spec, "claimRef"), "namespace");
  const keyOf = (reference: JsonObject): string =>
    `${stringIn(reference, "namespace") || claimNamespace}/${stringIn(reference, "name")}`;
  const keys = WITH_SECRET_REF.filter((type) => hasField(objectIn(spec, type), "secretRef")).map((type) =>
    keyOf(objectIn(objectIn(spec, type), "secretRef")),
  );
  const csi = objectIn(spec, "csi");
  for (const name of CSI_REFS) if (hasField(csi, name)) keys.push(keyOf(objectIn(csi, name)));
  const azure = objectIn(spec, "azureFile");
  if (stringIn(azure, "secretName") !== "") {
    keys.push(`${stringIn(azure, "secretNamespace") || claimNamespace}/${stringIn(azure, "secretName")}`);
  }
  return keys;
}
