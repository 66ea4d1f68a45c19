/** The volumes of pods. */
import { cases, long } from "../../src/cases.ts";
import { POD, TEMPLATE, volumesOf } from "./base.ts";

const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const IQN = "iqn.2020-01.example.com:disk";
const VALID = {
  emptyDir: { medium: "Memory", sizeLimit: "1Gi" }, hostPath: { path: "/a", type: "Directory" }, gitRepo: { repository: "r", directory: "." },
  gcePersistentDisk: { pdName: "d" }, awsElasticBlockStore: { volumeID: "d" }, secret: { secretName: "s" }, nfs: { server: "s", path: "/" },
  iscsi: { targetPortal: "p", iqn: IQN, lun: 1 }, glusterfs: { endpoints: "e", path: "p" }, flocker: { datasetName: "d" },
  persistentVolumeClaim: { claimName: "c" }, rbd: { monitors: ["m"], image: "i" }, cinder: { volumeID: "d" }, cephfs: { monitors: ["m"] },
  quobyte: { registry: "a:1,[::1]:2", volume: "v" }, downwardAPI: {}, fc: { wwids: ["w"] }, flexVolume: { driver: "d" }, configMap: { name: "c" },
  azureFile: { secretName: "s", shareName: "s" }, vsphereVolume: { volumePath: "p" }, photonPersistentDisk: { pdID: "d" }, portworxVolume: { volumeID: "d" },
  azureDisk: { diskName: "d", diskURI: "https://d" }, storageos: { volumeName: "v" }, projected: { sources: [] }, scaleIO: { gateway: "g", system: "s", volumeName: "v", secretRef: { name: "s" } },
  csi: { driver: "Example.com" }, ephemeral: { volumeClaimTemplate: { spec: claim } }, image: { reference: "data" },
};
const items = (...paths: string[]) => paths.map((path) => ({ key: "k", path }));
const files = (...paths: string[]) => paths.map((path) => ({ path, fieldRef: { fieldPath: "metadata.name" } }));
const SIGNER = { signerName: "example.com/signer", keyType: "ED25519" };

export default cases({}, (c) => {
  const pod = c.kind(POD).at("spec");
  const template = c.kind(TEMPLATE).at("template.spec");
  const sources = (type: string, values: object[], title = type) => pod.create(title, { volumes: volumesOf(values.map((value) => ({ [type]: value }))) });
  const projections = (title: string, values: object[]) => sources("projected", [{ sources: values }], title);

  pod.create("each source, valid", { volumes: volumesOf([...Object.entries(VALID).map(([type, source]) => ({ [type]: source })), {}]) });
  pod.create("each source, empty", { volumes: volumesOf(Object.keys(VALID).map((type) => ({ [type]: {} }))) });
  pod.create("all sources in one volume", { volumes: [{ name: "v", ...VALID }] });
  pod.create("names", { volumes: [{ name: "" }, { name: "A" }, { name: "a" }, { name: "a" }, { name: long(64) }] });
  sources("emptyDir", [{ sizeLimit: "-1" }, { sizeLimit: "0" }]);
  sources("hostPath", [{ path: "/a/../b" }, { path: "/a", type: "Pipe" }, { path: "", type: "Pipe" }, { path: "a..b" }]);
  sources("gitRepo", [{ repository: "r", directory: "/../a" }, { repository: "r", directory: "..a" }]);
  sources("gcePersistentDisk", [{ pdName: "d", partition: 256 }, { pdName: "d", partition: -1 }, { pdName: "d", partition: 255 }]);
  sources("awsElasticBlockStore", [{ volumeID: "d", partition: 256 }]);
  sources("secret", [{ secretName: "s", defaultMode: 512, items: [{}, { key: "k", path: "..a", mode: -1 }, ...items("/a", "../a", "..")] }]);
  sources("configMap", [{ name: "c", defaultMode: -1, items: [{ key: "k", path: "a/../b", mode: 512 }] }]);
  sources("nfs", [{ server: "s", path: "relative" }]);
  sources("iscsi", ["x", "iqn.bad", "eui.1", "naa.1", `eui.${long(16)}`, `naa.${long(32)}`].map((iqn) => ({ targetPortal: "p", iqn, initiatorName: iqn, lun: 0 })));
  sources("iscsi", [{ ...VALID.iscsi, lun: 256, chapAuthSession: true }, { ...VALID.iscsi, targetPortal: long(62), initiatorName: IQN }, { ...VALID.iscsi, chapAuthDiscovery: true, secretRef: {} }], "iscsi options");
  sources("flocker", [{ datasetName: "a/b", datasetUUID: "u" }]);
  sources("cinder", [{ volumeID: "d", secretRef: {} }]);
  sources("quobyte", [{ registry: "a,b:1,c:1:2", volume: "v" }, { registry: "a", volume: "v", tenant: long(65) }]);
  sources("fc", [{ targetWWNs: ["t"], wwids: ["w"] }, { targetWWNs: ["t"], lun: 256 }, { targetWWNs: ["t"], lun: 0 }]);
  sources("flexVolume", ["kubernetes.io/a", "a.K8S.io/b", "k8s.io", "notk8s.io/a", "a/k8s.io"].map((key) => ({ driver: "d", options: { [key]: "v" } })));
  sources("azureDisk", [{ diskName: "d", diskURI: "x", cachingMode: "All", kind: "Own" }, { diskName: "d", diskURI: "https://d", kind: "Managed" }, { diskName: "d", diskURI: "/subscriptions/d", kind: "Managed" }]);
  sources("storageos", [{ volumeName: "A", volumeNamespace: "B", secretRef: {} }]);
  sources("csi", [{ driver: long(64) }, { driver: "a_b", nodePublishSecretRef: {} }, { driver: "a", nodePublishSecretRef: { name: "A" } }]);
  sources("image", [{ reference: "a", pullPolicy: "Sometimes" }]);
  sources("image", [{ reference: "a:1" }, { reference: "a:latest" }], "default pull policies of images");
  sources("ephemeral", [{ volumeClaimTemplate: {} }, { volumeClaimTemplate: { spec: claim, metadata: { name: "n", generateName: "g", namespace: "n", uid: "00000000", generation: 1, finalizers: ["a/b"], creationTimestamp: "2020-01-01T00:00:00Z", labels: { "a b": "c" }, annotations: { "a b": "c" } } } }]);
  sources("ephemeral", [{ volumeClaimTemplate: { metadata: { labels: { a: "b" }, creationTimestamp: null }, spec: { ...claim, resources: { requests: { storage: "1500m" }, limits: { storage: "2500m" } } } } }], "fractional bytes of a claim");
  pod.create("a claim name that is too long", { "/metadata.name": long(250), volumes: [{ name: "data", ephemeral: VALID.ephemeral }] });
  pod.create("the claim of its own ephemeral volume", { "/metadata.name": "p", volumes: [{ name: "a", persistentVolumeClaim: { claimName: "p-b" } }, { name: "b", ephemeral: VALID.ephemeral }, { name: "c", persistentVolumeClaim: { claimName: "p-c" } }] });
  sources("downwardAPI", [{ defaultMode: 512, items: [{}, { path: "..a", mode: 512, fieldRef: { fieldPath: "spec.nodeName" }, resourceFieldRef: { resource: "limits.cpu" } }, { path: "a", resourceFieldRef: { resource: "limits.cpu", divisor: "2" } }, { path: "b", fieldRef: { fieldPath: "metadata.labels" } }, { path: "c", resourceFieldRef: { containerName: "app", resource: "limits.memory" } }] }]);

  sources("projected", [{ defaultMode: 512 }]);
  projections("empty projections", [{ secret: { items: [{}] } }, { configMap: { items: [{}] } }, { downwardAPI: { items: [{}] } }, { serviceAccountToken: {} }, { clusterTrustBundle: {} }, { podCertificate: {} }]);
  projections("one path twice", [{ secret: { name: "s", items: items("a", "a") } }, { configMap: { name: "c", items: items("a", "b") } }, { downwardAPI: { items: files("a", "c") } }, { clusterTrustBundle: { name: "b", path: "a" } }, { podCertificate: { ...SIGNER, keyPath: "a", credentialBundlePath: "a", certificateChainPath: "a" } }]);
  projections("two types in a source", [{ secret: { name: "s" }, configMap: {} }]);
  projections("tokens", [{ serviceAccountToken: { path: "../t", expirationSeconds: 599 } }, { serviceAccountToken: { path: "t", expirationSeconds: 2 ** 32 + 1 } }]);
  projections("trust bundles", [{ name: "a", signerName: "a.b/c" }, { name: "" }, { name: "A", labelSelector: {} }, { name: "a.b:c:D" }, { name: ":a" }, { name: "a/b:c" }, { signerName: "" }, { signerName: "a", labelSelector: { matchLabels: { a: "b c" } } }, { name: "a.b:c:d" }].map((bundle, index) => ({ clusterTrustBundle: { ...bundle, path: `..${index}` } })));
  projections("certificates", [{ maxExpirationSeconds: 3599, keyType: "DSA" }, { maxExpirationSeconds: 8_000_000 }, { signerName: "kubernetes.io/a", maxExpirationSeconds: 90_000 }, { userAnnotations: { plain: "a" } }, { userAnnotations: { "a.b/c": long(270_000) } }].map((more, index) => ({ podCertificate: { ...SIGNER, keyPath: `/${index}`, ...more } })));
  projections("overlapping projections", [{ secret: { name: "s", items: items("a/b", "x") } }, {}, { configMap: { name: "c", items: items("a") } }, { downwardAPI: { items: files("a/b/c", "a-b") } }, { serviceAccountToken: { path: "x/" } }, { clusterTrustBundle: { signerName: "a.b/c", path: "x/y" } }, { clusterTrustBundle: { name: "n", path: "k" } }, { podCertificate: { ...SIGNER, keyPath: "k/1", credentialBundlePath: "k/2", certificateChainPath: "k/3" } }, { secret: { name: "all" } }]);
  pod.create("overlapping items", { volumes: volumesOf([{ secret: { secretName: "s", items: items("a", "a/", "ab") } }, { configMap: { name: "c", items: items("a/b", "a/c", "a") } }, { downwardAPI: { items: files("a", "a/b") } }]) });
  template.create("a path of slashes and an empty list of items", { volumes: volumesOf([{ configMap: { name: "c", items: [] } }, { downwardAPI: { items: files("a//", "a/./b") } }]) });
  template.create("a template's ephemeral volume and token", { volumes: volumesOf([{ ephemeral: VALID.ephemeral }, { projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }]) });

  const mounting = pod.with({ volumes: [{ name: "dir" }, { name: "disk", persistentVolumeClaim: { claimName: "c" } }, { name: "own", ephemeral: VALID.ephemeral }, { name: "Bad" }] });
  const mounts = (title: string, list: object[]) => mounting.create(title, { "containers[0].volumeMounts": list.map((more, index) => ({ name: "dir", mountPath: `/${index}`, ...more })) });
  mounts("mounts", [{ name: "" }, { name: "none" }, { name: "Bad" }, { mountPath: "" }, { mountPath: "/0" }, { subPath: "/a" }, { subPath: "a", subPathExpr: "../b" }]);
  mounts("propagation", ["", "Both", "Bidirectional", "None", "HostToContainer"].map((mountPropagation) => ({ mountPropagation })));
  mounts("recursiveReadOnly", [{ recursiveReadOnly: "Yes" }, { recursiveReadOnly: "Enabled" }, { recursiveReadOnly: "IfPossible", readOnly: true, mountPropagation: "HostToContainer" }, { recursiveReadOnly: "Disabled" }, { recursiveReadOnly: "Enabled", readOnly: true, mountPropagation: "None" }]);
  mounting.create("devices", { "containers[0].volumeMounts": [{ name: "disk", mountPath: "/m" }], "containers[0].volumeDevices": [{}, {}, { name: "dir", devicePath: "/a" }, { name: "none", devicePath: "/a" }, { name: "disk", devicePath: "/../b" }, { name: "own", devicePath: "/m" }, { name: "own", devicePath: "/../b" }] });
  mounting.create("a mount at the path of a device", { "containers[0].volumeMounts": [{ name: "dir", mountPath: "/m" }], "containers[0].volumeDevices": [{ name: "disk", devicePath: "/m" }] });
  pod.create("a privileged container mounts both ways", { volumes: [{ name: "dir" }], "containers[0].securityContext.privileged": true, "containers[0].volumeMounts": [{ name: "dir", mountPath: "/a", mountPropagation: "Bidirectional" }] });
});
