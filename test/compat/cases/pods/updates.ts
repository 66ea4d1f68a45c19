/** Updates of pods. */
import { cases } from "../../src/cases.ts";
import { container, MIRROR, POD, PREFERRED, REQUIRED, sized } from "./base.ts";

const is = (key: string, ...values: string[]) => ({ key, operator: "In", values });
const APPARMOR = "/metadata.annotations[container.apparmor.security.beta.kubernetes.io/app]";

export default cases({}, (c) => {
  const pod = c.kind(POD).with({ "spec.initContainers": [container("init")], "spec.containers[0].resources": sized("1", "1Gi"), "spec.tolerations": [{ key: "a", effect: "NoExecute", tolerationSeconds: 5 }] }).at("spec");
  const updates = (subject: typeof pod, list: Record<string, unknown>[], options = {}) => { for (const changes of list) subject.update("", changes, options); };

  updates(pod, [{ "/metadata.labels.a": "b" }, { "containers[0].image": "b", "initContainers[0].image": "b" }, { "containers[0].image": "" }, { "initContainers[0].image": " b" }, { "containers[+]": container("b") }, { initContainers: undefined }, { "containers[0].args": ["a"] }, { "containers[0].resources": sized("1000m", "1073741824") }, { "containers[0].resources": sized("2", "1Gi") }, { nodeName: "a" }, { nodeSelector: { a: "b" } }, { terminationGracePeriodSeconds: 1 }, { ephemeralContainers: [container("e")] }, { schedulingGates: [{ name: "a" }] }, { "/status.phase": "Running" }]);
  updates(pod, [{ "tolerations[0].tolerationSeconds": 9 }, { "tolerations[+]": { key: "b" } }, { "tolerations[+]": { key: "b c" } }, { "tolerations[0].key": "b c" }]);
  updates(pod, [{ [APPARMOR]: "unconfined" }, { "/metadata.annotations[kubernetes.io/config.mirror]": "a" }, { "/metadata.annotations[controller.kubernetes.io/pod-deletion-cost]": "x" }, { "/metadata.annotations[pod.beta.kubernetes.io/init-containers]": "x" }]);
  updates(pod.with({ [APPARMOR]: "unconfined" }), [{ [APPARMOR]: undefined }, { [APPARMOR]: "runtime/default" }, { "/metadata.annotations.a": "b" }]);
  c.kind(POD).with(MIRROR).update("the mirror annotation is removed", { "metadata.annotations": undefined });
  for (const seconds of [5, -1, 0, 2 ** 31]) pod.update(`a first deadline of ${seconds}`, { activeDeadlineSeconds: seconds });
  updates(pod.with({ activeDeadlineSeconds: 10 }), [{ activeDeadlineSeconds: 9 }, { activeDeadlineSeconds: 11, hostname: "a" }, { activeDeadlineSeconds: undefined }]);
  pod.with({ resources: sized("2", "2Gi") }).update("a client that drops pod-level resources", { resources: undefined });
  pod.with({ "/metadata.labels.app": "a", topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "k", whenUnsatisfiable: "DoNotSchedule", labelSelector: {}, matchLabelKeys: ["app"] }] }).update("merged label keys stay", { "/metadata.labels.app": "b" });

  const term = { topologyKey: "k", labelSelector: { matchLabels: { a: "b" } } };
  const terms = { [REQUIRED]: [term], [PREFERRED]: [{ weight: 1, podAffinityTerm: term }] };
  const rich = pod.with({ automountServiceAccountToken: true, hostUsers: false, affinity: { podAffinity: terms, podAntiAffinity: terms }, volumes: [{ name: "i", image: { reference: "a" } }], "securityContext.sysctls": [{ name: "net.a", value: "1" }], "containers[0].resources.limits.hugepages-2Mi": "2Mi", "containers[0].securityContext": { allowPrivilegeEscalation: false, capabilities: { add: ["NET_ADMIN"] } }, "initContainers[0].resizePolicy": [{ resourceName: "cpu", restartPolicy: "NotRequired" }], "initContainers[0].securityContext.allowPrivilegeEscalation": true });
  rich.update("a valid pod earns no exceptions", { hostNetwork: true, [`affinity.podAffinity.${REQUIRED}[0].labelSelector.matchExpressions`]: [is("a", "b c")], "volumes[0].image.reference": "", "containers[0].resources.limits.hugepages-2Mi": "3Mi", "containers[0].securityContext.capabilities.add": ["CAP_SYS_ADMIN"], "initContainers[0].resizePolicy[0].restartPolicy": "RestartContainer" });
  rich.update("a token without a service account", { serviceAccountName: undefined, serviceAccount: undefined, "volumes[1]": { name: "t", projected: { sources: [{ serviceAccountToken: { path: "../t" } }] } } }, { from: { "spec.automountServiceAccountToken": false } });
  pod.update("a pod that Go writes back", { "/metadata.labels.a": "b" }, { protobuf: true });
  pod.update("an update without a version", { "/metadata.resourceVersion": undefined, "/metadata.labels.a": "b" });
  for (const sub of ["resize", "ephemeralcontainers"]) pod.get(`the ${sub} subresource`, { sub });

  const gated = pod.with({ schedulingGates: [{ name: "a" }, { name: "b" }] });
  const TERMS = `affinity.nodeAffinity.${REQUIRED}.nodeSelectorTerms`;
  updates(gated, [{ schedulingGates: [{ name: "b" }] }, { schedulingGates: undefined }, { "schedulingGates[+]": { name: "c" } }, { nodeSelector: { a: "b" }, [TERMS]: [{ matchExpressions: [is("a", "b")] }] }, { affinity: {} }, { affinity: { nodeAffinity: {}, podAffinity: {} } }, { hostname: "a" }]);
  const narrow = gated.with({ nodeSelector: { a: "b" }, [TERMS]: [{ matchExpressions: [is("a", "b")], matchFields: [is("metadata.name", "n")] }, {}] });
  updates(narrow, [{ "nodeSelector.c": "d" }, { "nodeSelector.a": "c" }, { nodeSelector: undefined }, { affinity: undefined }, { "affinity.podAntiAffinity": {} }, { [`${TERMS}[+]`]: {} }, { [`${TERMS}[0].matchExpressions[+]`]: is("c", "d") }, { [`${TERMS}[0].matchExpressions`]: undefined }, { [`${TERMS}[0].matchExpressions[0].values`]: ["c"] }, { [`${TERMS}[0].matchFields`]: undefined }, { [`${TERMS}[0].matchFields[0].values`]: ["m"] }, { [`${TERMS}[1].matchExpressions`]: [is("c", "d")] }]);
  gated.with({ affinity: { nodeAffinity: {} } }).update("an affinity without required terms is removed", { affinity: undefined });

  const debug = (subject: typeof pod, title: string, ephemeralContainers: unknown, more = {}) => subject.update(title, { ephemeralContainers, ...more }, { sub: "ephemeralcontainers" });
  const exec = { exec: { command: ["true"] } };
  debug(pod, "an ephemeral container, and other changes", [container("e", { targetContainerName: "init" })], { hostname: "a", "/metadata.labels.a": "b" });
  debug(pod, "names of ephemeral containers", [container("app"), container("e", { image: "a ", targetContainerName: "e" }), container("e"), {}, {}]);
  debug(pod.with({ volumes: [{ name: "v" }], os: { name: "linux" } }), "what ephemeral containers can't have", [container("e", { ports: [{ containerPort: 1 }], resources: sized("1", "1"), resizePolicy: [{ resourceName: "cpu", restartPolicy: "NotRequired" }], restartPolicy: "Always", restartPolicyRules: [{}], livenessProbe: exec, readinessProbe: exec, startupProbe: exec, lifecycle: {}, securityContext: { windowsOptions: {} }, volumeMounts: [{ name: "v", mountPath: "/a", subPath: "a" }, { name: "v", mountPath: "/b", subPathExpr: "a" }] })]);
  debug(c.kind(POD).with(MIRROR).at("spec"), "an ephemeral container in a mirror pod", [container("e")]);
  const debugged = c.kind(POD).at("spec").live();
  debug(debugged, "a stored ephemeral container", [container("e")]);
  debug(debugged, "an ephemeral container is removed", undefined);
  debug(debugged, "an ephemeral container is changed", [container("e", { image: "b" })]);
  debug(debugged, "a second ephemeral container", [container("f"), container("e")]);

  const resize = { sub: "resize" };
  const guaranteed = pod.with({ "initContainers[0].resources": sized("1", "1Gi") });
  const restarts = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  updates(guaranteed, [{ "containers[0].resources": sized("2", "2Gi"), "containers[0].image": "b", "/metadata.labels.c": "d" }, { "initContainers[0].resources": sized("2", "2Gi") }, { "containers[0].resources.limits.cpu": "2" }, { "containers[0].resources.requests.cpu": "2" }, { "containers[0].resources": {}, "initContainers[0].resources": {} }, { "containers[0].resources.limits.ephemeral-storage": "1", "initContainers[0].resources.limits.ephemeral-storage": "1" }, { "containers[0].resizePolicy": restarts }, { "initContainers[0].resizePolicy": restarts }, { "containers[+]": container("c") }, { "initContainers[+]": container("c") }, { "containers[0].name": "c", "initContainers[0].name": "d" }, { volumes: [{ name: "v" }] }, { resources: {} }, { resources: sized("4", "4Gi") }, { resources: { limits: { cpu: "4" } } }], resize);
  updates(guaranteed.with({ resources: sized("3", "3Gi") }), [{ resources: sized("5", "5Gi") }, { resources: undefined }, { resources: {} }, { "resources.limits": undefined }, { "resources.requests.cpu": "4" }, { "containers[0].resources": sized("4", "1Gi") }, { "resources.limits.hugepages-2Mi": "2Mi" }], resize);
  pod.with({ "containers[0].resizePolicy": restarts }).update("a resize policy is removed", { "containers[0].resizePolicy": undefined }, resize);
  pod.with({ os: { name: "windows" } }).update("a Windows pod is resized", {}, resize);
  c.kind(POD).with(MIRROR).update("a mirror pod is resized", {}, resize);
  for (const resources of [undefined, {}]) pod.update(`a resize of a running container with resources ${JSON.stringify(resources)}`, { "containers[0].resources.limits.cpu": "2" }, { ...resize, fromStatus: { "status.containerStatuses": [{ name: "app", state: { running: {} }, resources }] } });
  pod.update("a resize swaps a resource", { "containers[0].resources.limits": { cpu: "1", "ephemeral-storage": "1" } }, resize);
  pod.apply("a resize by apply", { containers: [{ name: "app", resources: { limits: { cpu: "3" } } }] }, { ...resize, force: true });
  pod.apply("an ephemeral container by apply", { ephemeralContainers: [container("e")] }, { sub: "ephemeralcontainers" });
  pod.patch("a resize by patch", { spec: { containers: [{ name: "app", resources: { limits: { cpu: "3" } } }] } }, resize);
});
