import type { KubernetesObject } from "@quorate/object";
import { test, withFixture } from "./support/with-fixture.ts";

function classOf(kind: string, apiVersion: string, name: string, annotation?: string): KubernetesObject {
  const annotations = annotation === undefined ? {} : { annotations: { [annotation]: "true" } };
  return { kind, apiVersion, metadata: { name, ...annotations } };
}

const claim: KubernetesObject = {
  kind: "PersistentVolumeClaim",
  apiVersion: "v1",
  metadata: { name: "c", namespace: "default" },
  spec: { accessModes: ["ReadWriteOnce"] },
};

test(
  "a claim gets the default storage class unless it names one, be it none",
  withFixture(async (t, fixture) => {
    t.is((await fixture.admit(claim)).spec!.storageClassName, undefined);
    const annotation = "storageclass.kubernetes.io/is-default-class";
    const storage = ["StorageClass", "storage.k8s.io/v1"] as const;
    await fixture.add({
      ...classOf(...storage, "fast"),
      provisioner: "x",
      reclaimPolicy: "Delete",
      volumeBindingMode: "Immediate",
    });
    await fixture.add({
      ...classOf(...storage, "usual", annotation),
      provisioner: "x",
      reclaimPolicy: "Delete",
      volumeBindingMode: "Immediate",
    });
    t.is((await fixture.admit(claim)).spec!.storageClassName, "usual");
    const none = { ...claim, spec: { ...claim.spec, storageClassName: "" } };
    t.is((await fixture.admit(none)).spec!.storageClassName, "");
  }),
);

test(
  "claims, volumes and attribute classes are protected while used",
  withFixture(async (t, fixture) => {
    t.deepEqual((await fixture.admit(claim)).metadata.finalizers, ["kubernetes.io/pvc-protection"]);
    const volume = { kind: "PersistentVolume", apiVersion: "v1", metadata: { name: "v" } };
    t.deepEqual((await fixture.admit(volume)).metadata.finalizers, ["kubernetes.io/pv-protection"]);
    const held = { ...volume, metadata: { name: "v", finalizers: ["kubernetes.io/pv-protection"] } };
    t.is((await fixture.admit(held)).metadata.finalizers!.length, 1);
  }),
);

test(
  "an ingress gets the default class unless it names one in the spec or the old annotation",
  withFixture(async (t, fixture) => {
    const annotation = "ingressclass.kubernetes.io/is-default-class";
    const ingressClass = classOf("IngressClass", "networking.k8s.io/v1", "front", annotation);
    await fixture.add({ ...ingressClass, spec: { controller: "example.com/c" } });
    const ingress: KubernetesObject = {
      kind: "Ingress",
      apiVersion: "networking.k8s.io/v1",
      metadata: { name: "i", namespace: "default" },
      spec: {},
    };
    t.is((await fixture.admit(ingress)).spec!.ingressClassName, "front");
    const annotated = structuredClone(ingress);
    annotated.metadata.annotations = { "kubernetes.io/ingress.class": "own" };
    t.is((await fixture.admit(annotated)).spec!.ingressClassName, undefined);
  }),
);

test(
  "a node starts as not ready",
  withFixture(async (t, fixture) => {
    const node = { kind: "Node", apiVersion: "v1", metadata: { name: "n" } };
    const taint = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };
    t.deepEqual((await fixture.admit(node)).spec!.taints, [taint]);
  }),
);

test(
  "a claim grows where it is bound and its class lets volumes expand",
  withFixture(async (t, fixture) => {
    for (const [name, allowVolumeExpansion] of [["fixed", false] as const, ["elastic", true] as const]) {
      const storage = classOf("StorageClass", "storage.k8s.io/v1", name);
      const volumes = { reclaimPolicy: "Delete", volumeBindingMode: "Immediate" };
      await fixture.add({ ...storage, provisioner: "x", ...volumes, allowVolumeExpansion });
    }
    const sized = (storage: string, storageClassName: string, phase = "Bound"): KubernetesObject => ({
      ...claim,
      spec: { ...claim.spec, storageClassName, resources: { requests: { storage } } },
      status: { phase },
    });
    const resize = async (before: KubernetesObject, after: KubernetesObject) => {
      try {
        await fixture.admit(after, { operation: "UPDATE", oldObject: before });
        return "";
      } catch (error) {
        return (error as Error).message;
      }
    };
    t.is(await resize(sized("1Gi", "elastic"), sized("2Gi", "elastic")), "");
    t.is(await resize(sized("1Gi", "fixed"), sized("1024Mi", "fixed")), "");
    const head = 'persistentvolumeclaims "c" is forbidden';
    t.regex(await resize(sized("1Gi", "fixed"), sized("2Gi", "fixed")), new RegExp(`^${head}: only dynamic`));
    t.regex(await resize(sized("1Gi", "gone"), sized("2Gi", "gone")), new RegExp(`^${head}: only dynamic`));
    const pending = [sized("1Gi", "elastic", "Pending"), sized("2Gi", "elastic", "Pending")] as const;
    t.is(await resize(...pending), `${head}: Only bound persistent volume claims can be expanded`);
  }),
);
