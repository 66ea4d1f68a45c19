/** StorageClasses, VolumeAttributesClasses and VolumeAttachments. */
import { cases, long, times } from "../../src/cases.ts";

export default cases({}, (c) => {
  const apiVersion = "storage.k8s.io/v1";
  const many = Object.fromEntries(times(513, (index) => [index === 0 ? "" : `k${index}`, ""]));
  const term = (key: string, ...values: string[]) => ({ matchLabelExpressions: [{ key, values }] });
  const s = c.kind({ apiVersion, kind: "StorageClass", provisioner: "a.b/C" });
  s.each("provisioner", ["a", "", "A B"]);
  s.create("invalid values", { reclaimPolicy: "Recycle", volumeBindingMode: "", parameters: { "": long(256 * 1024 + 1) } });
  s.create("too many parameters", { parameters: many });
  s.create("", { reclaimPolicy: "" });
  s.each("allowedTopologies", [[term("beta.kubernetes.io/os", "a"), term("a", "a b")], [{}], [term("a b"), term("a", "b", "b")], [term("a", "b", "c"), term("a", "c", "b")], [{ matchLabelExpressions: [{ key: "a", values: ["b"] }, { key: "a", values: ["c"] }] }]]);
  s.update("mutable fields", { allowVolumeExpansion: true, mountOptions: ["a"], allowedTopologies: [term("beta.kubernetes.io/arch", "a")] });
  s.update("immutable fields", { provisioner: "b", parameters: { a: "b" }, reclaimPolicy: "Retain", volumeBindingMode: "WaitForFirstConsumer" });
  s.table("default", { "metadata.annotations[storageclass.kubernetes.io/is-default-class]": "true" });

  const a = c.kind({ apiVersion, kind: "VolumeAttributesClass", driverName: "a", parameters: { a: "b" } });
  a.create("empty", { driverName: "", parameters: undefined });
  a.create("invalid", { driverName: "a b", parameters: { "": "a" } });
  a.update("immutable fields", { driverName: "b", "parameters.a": "c" });
  a.update("", { "metadata.labels.a": "b" });
  a.table("attributes");

  const v = c.kind({ apiVersion, kind: "VolumeAttachment", spec: { attacher: "a", nodeName: "a", source: { persistentVolumeName: "a" } } });
  const inlineVolumeSpec = { accessModes: ["ReadWriteOnce"], csi: { driver: "a", volumeHandle: "a" } };
  v.create("status is reset", { "status.attached": true });
  v.each("spec.attacher", ["A", "", "a_", long(64)]);
  v.each("spec.nodeName", ["", "A"]);
  v.each("spec.source", [{}, { persistentVolumeName: "" }, { persistentVolumeName: "A", inlineVolumeSpec }, { inlineVolumeSpec }, { inlineVolumeSpec: { ...inlineVolumeSpec, persistentVolumeReclaimPolicy: "Retain", volumeMode: "Filesystem", volumeAttributesClassName: "" } }]);
  v.create("invalid inline volume", { "spec.source": { inlineVolumeSpec: { claimRef: {}, capacity: { storage: "1" }, nodeAffinity: {}, storageClassName: "a", persistentVolumeReclaimPolicy: "Delete", volumeMode: "Block", local: { path: "/a" } } } });
  v.update("", { "spec.nodeName": "b" });
  v.update("", { "metadata.labels.a": "b", "status.attached": true });
  v.status("valid", { status: { attached: true, attachmentMetadata: { a: "b" }, attachError: { message: "a", errorCode: 1 } }, "metadata.labels.a": "b" });
  v.status("invalid", { status: { attachmentMetadata: { a: long(256 * 1024) }, attachError: { message: long(1025) }, detachError: { errorCode: -1 } } });
  v.table("attachment");
});
