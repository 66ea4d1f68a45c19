/** StatefulSets. */
import { cases } from "../../src/cases.ts";
import { AMOUNTS, counterCases, scaleCases, selectorCases, templateCases, workload } from "./workload.ts";

const claim = (storage: string, name = "data") => ({ metadata: { name }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } } });

export default cases({}, (c) => {
  const set = c.kind(workload("StatefulSet"));
  templateCases(set);
  selectorCases(set);
  scaleCases(set);
  counterCases(set, ["replicas", "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas", "observedGeneration", "collisionCount"]);
  const spec = set.at("spec");
  spec.each("podManagementPolicy", ["Parallel", "Random"]);
  spec.each("updateStrategy", [{ type: "RollingUpdate" }, { type: "OnDelete" }, { type: "OnDelete", rollingUpdate: {} }, { type: "Recreate" }, { type: "Slow", rollingUpdate: { partition: 1 } }, { rollingUpdate: { partition: -1 } }]);
  spec.each("updateStrategy.rollingUpdate.maxUnavailable", AMOUNTS);
  spec.each("persistentVolumeClaimRetentionPolicy", [{ whenDeleted: "Delete" }, { whenDeleted: "Keep", whenScaled: "Drop" }]);
  spec.create("negative start", { ordinals: { start: -1 } });
  spec.each("serviceName", ["a", "a.b"]);
  spec.create("negative history", { revisionHistoryLimit: -1 });
  spec.update("negative history", {}, { from: { revisionHistoryLimit: -1 } });
  spec.update("immutable fields", { serviceName: "A", podManagementPolicy: "Parallel", volumeClaimTemplates: [{ metadata: { name: "x" } }] });
  spec.update("mutable fields", { replicas: 2, ordinals: { start: 1 }, revisionHistoryLimit: 1, updateStrategy: { type: "OnDelete" }, "persistentVolumeClaimRetentionPolicy.whenScaled": "Delete" });

  const claiming = spec.with({ volumeClaimTemplates: [claim("1Gi")], "template.spec.containers[0].volumeMounts": [{ name: "data", mountPath: "/d" }] });
  claiming.create("claim template");
  claiming.create("claim replaces a volume", { "template.spec.volumes": [{ name: "data", hostPath: {} }, { name: "other", hostPath: {} }] });
  claiming.each("volumeClaimTemplates[+]", [claim("1Gi"), claim("1500m", "fraction"), { metadata: { name: "empty" } }, { ...claim("1", "typed"), kind: "Other", apiVersion: "v2" }]);
  claiming.each("volumeClaimTemplates", [[claim("1", "A")], [claim("1", "")]]);
  claiming.update("fractional bytes", {}, { from: { volumeClaimTemplates: [claim("1500m")] } });
  claiming.update("same size in another unit", { "volumeClaimTemplates[0].spec.resources.requests.storage": "1073741824" });
  claiming.update("another size", { "volumeClaimTemplates[0].spec.resources.requests.storage": "2Gi" });

  const applied = claiming.at("/").absent();
  applied.apply("claim templates", { "": claiming.base });
  applied.update("unchanged, as protobuf", {}, { protobuf: true, manager: "updater" });
  applied.update("without the claim's kind", { "spec.volumeClaimTemplates[0].kind": undefined }, { manager: "updater" });
  applied.apply("the same again", { "": claiming.base });
});
