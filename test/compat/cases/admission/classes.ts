/** The plugins that apply a class or fill in a default. */
import { cases } from "../../src/cases.ts";
import { CLAIM, POD } from "./objects.ts";

export default cases({}, (c) => {
  const pod = c.kind(POD).at("spec");
  c.section("Priority", () => {
    const priority = (name: string, more: object) => ({ apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, ...more });
    const never = c.given(priority("never", { value: -5, preemptionPolicy: "Never" }));
    pod.each("priorityClassName", ["never", "missing", "system-node-critical"]);
    pod.each("priority", [0, 1]);
    pod.each("preemptionPolicy", ["Never", "PreemptLowerPriority", ""]);
    pod.update("kept on update", { priority: undefined, preemptionPolicy: undefined }, { from: { "spec.priorityClassName": "never" } });
    const usual = c.given(priority("usual", { value: 7, globalDefault: true }));
    pod.create("default class");
    c.kind(priority("second", { value: 1, globalDefault: true })).create("second default");
    never.update("made a second default", { globalDefault: true });
    usual.update("the default stays", { description: "d" });
    usual.update("no longer the default", { globalDefault: false });
    c.pause();
  });

  c.section("RuntimeClass", () => {
    const runtime = (name: string, more: object) => c.given({ apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", metadata: { name }, handler: "h", ...more });
    runtime("plain", {});
    runtime("heavy", { overhead: { podFixed: { cpu: "1", memory: "1Ki" } } });
    runtime("weightless", { overhead: {} });
    runtime("placed", { scheduling: { nodeSelector: { a: "b" }, tolerations: [{ key: "k", operator: "Exists" }, { key: "l", value: "v" }] } });
    pod.each("runtimeClassName", ["plain", "heavy", "weightless", "placed", "missing", ""]);
    for (const runtimeClassName of [undefined, "plain", "heavy", "weightless"]) for (const overhead of [{}, { cpu: "1000m", memory: "1024" }, { cpu: "2" }]) pod.create("", { runtimeClassName, overhead });
    const placed = pod.with({ runtimeClassName: "placed" });
    placed.each("nodeSelector", [{ a: "b" }, { a: "c" }, { d: "e" }]);
    placed.each("tolerations", [[{ key: "k", operator: "Equal", value: "v" }, { key: "l", value: "v" }], [{ operator: "Exists" }]]);
  });

  c.section("DefaultTolerationSeconds", () => {
    pod.each("tolerations[+]", [{ operator: "Exists" }, { operator: "Exists", effect: "NoSchedule" }, { key: "node.kubernetes.io/not-ready", value: "v" }, { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds: 1 }]);
    pod.update("restored on update", { tolerations: undefined });
  });

  c.section("TaintNodesByCondition", () => {
    c.kind({ apiVersion: "v1", kind: "Node" }).each("spec.taints", [undefined, [{ key: "node.kubernetes.io/not-ready", effect: "NoSchedule", value: "v" }], [{ key: "node.kubernetes.io/not-ready", effect: "NoExecute" }]]);
  });

  c.section("storage", () => {
    const storage = (name: string, annotations: object, more = {}) => c.given({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name, annotations }, provisioner: "a.b/c", ...more });
    const claim = c.kind(CLAIM);
    const BETA = "metadata.annotations[volume.beta.kubernetes.io/storage-class]";
    storage("growing", { "storageclass.kubernetes.io/is-default-class": "True" }, { allowVolumeExpansion: true });
    storage("fixed", {}, { allowVolumeExpansion: false });
    claim.create("no default class");
    const [more, bound] = [{ "spec.resources.requests.storage": "3Gi" }, { "status.phase": "Bound" }];
    storage("z-older", { "storageclass.beta.kubernetes.io/is-default-class": "true" });
    for (const name of ["growing", "fixed", "z-older", "missing", ""]) claim.update(`expansion in class "${name}"`, more, { from: { "spec.storageClassName": name }, fromStatus: bound });
    claim.update("expansion by the annotation's class", more, { from: { [BETA]: "growing" }, fromStatus: bound });
    claim.update("expansion of an unbound claim", more, { from: { "spec.storageClassName": "growing" } });
    claim.create("default by the beta annotation");
    storage("a-newer", { "storageclass.kubernetes.io/is-default-class": "true" });
    claim.create("two defaults");
    claim.create("empty class", { "spec.storageClassName": "" });
    claim.create("empty annotation", { [BETA]: "" });
    const volume = c.kind({ apiVersion: "v1", kind: "PersistentVolume", spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/a" } } });
    const attributes = c.kind({ apiVersion: "storage.k8s.io/v1", kind: "VolumeAttributesClass", driverName: "a.b", parameters: { a: "b" } });
    for (const [name, subject] of Object.entries({ pvc: claim, pv: volume, vac: attributes })) for (const finalizer of ["a.b/c", `kubernetes.io/${name}-protection`]) subject.create(`${name} with ${finalizer}`, { "metadata.finalizers": [finalizer] });
  });

  c.section("DefaultIngressClass", () => {
    const ingressClass = (name: string, value: string) => c.given({ apiVersion: "networking.k8s.io/v1", kind: "IngressClass", metadata: { name, annotations: { "ingressclass.kubernetes.io/is-default-class": value } }, spec: { controller: "a.b/c" } });
    const ingress = c.kind({ apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: { defaultBackend: { service: { name: "s", port: { number: 80 } } } } });
    ingressClass("other", "false");
    ingress.create("no default");
    ingressClass("z-older", "true");
    ingress.create("one default");
    c.pause(1_100);
    ingressClass("b-newer", "true");
    ingressClass("a-newest", "true");
    ingress.create("three defaults");
    ingress.create("own class", { "spec.ingressClassName": "own" });
    ingress.create("annotation", { "metadata.annotations": { "kubernetes.io/ingress.class": "" } });
  });
});
