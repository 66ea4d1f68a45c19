/** The security settings of pods. */
import { cases, long } from "../../src/cases.ts";
import { container, containersWith, MIRROR, POD, TEMPLATE } from "./base.ts";

const SECCOMP = "container.seccomp.security.alpha.kubernetes.io/";
const POD_SECCOMP = "seccomp.security.alpha.kubernetes.io/pod";
const APPARMOR = "container.apparmor.security.beta.kubernetes.io/";
const PROFILES = [{}, { type: "Other" }, { type: "Localhost" }, { type: "Localhost", localhostProfile: "" }, { type: "Localhost", localhostProfile: "../a " }, { type: "Localhost", localhostProfile: long(4096) }, { type: "Unconfined", localhostProfile: "a" }, { type: "RuntimeDefault" }];
const VALID = [{ type: "Unconfined" }, { type: "RuntimeDefault" }, { type: "Localhost", localhostProfile: "a" }];

export default cases({}, (c) => {
  const pod = c.kind(POD).at("spec");
  const template = c.kind(TEMPLATE).at("template");
  const contexts = (title: string, values: object[], more = {}) => pod.create(title, { ...more, containers: containersWith("securityContext", values) });
  const annotated = (title: string, annotations: object, more = {}) => pod.create(title, { "/metadata.annotations": annotations, ...more });

  contexts("IDs", [{ runAsUser: -1, runAsGroup: 2 ** 31 }, { runAsUser: 2n ** 63n - 1n }]);
  contexts("procMount", [{ procMount: "" }, { procMount: "Unmasked" }, { procMount: "Default" }]);
  contexts("procMount in a user namespace", [{ procMount: "Unmasked" }], { hostUsers: false });
  contexts("escalation", [{ allowPrivilegeEscalation: false, privileged: true, seLinuxOptions: { user: "u" }, windowsOptions: { runAsUserName: "u" }, seccompProfile: VALID[0] }, { allowPrivilegeEscalation: false, capabilities: { add: ["CAP_SYS_ADMIN"] } }, { allowPrivilegeEscalation: false, capabilities: { add: ["SYS_ADMIN"] } }]);
  contexts("seccomp", PROFILES.map((seccompProfile) => ({ seccompProfile })));
  contexts("AppArmor", PROFILES.map((appArmorProfile) => ({ appArmorProfile })));
  contexts("Windows users", ["", "a\tb", "a\\b\\c", `${long(256)}\\a`, ".a\\b", "\\a", "a\\", long(105), ". .", "a@b", "a.example.com.long.domain\\User", "NT AUTHORITY\\é"].map((runAsUserName) => ({ windowsOptions: { runAsUserName } })));
  contexts("GMSA", [{ gmsaCredentialSpecName: "A", gmsaCredentialSpec: "" }, { gmsaCredentialSpecName: "a", gmsaCredentialSpec: "{}" }].map((windowsOptions) => ({ windowsOptions })));
  contexts("a large GMSA spec", [{ windowsOptions: { gmsaCredentialSpec: long(65537) } }]);
  const host = (hostProcess: boolean) => ({ windowsOptions: { hostProcess } });
  contexts("some HostProcess containers", [host(true), {}]);
  contexts("HostProcess unlike the pod", [host(false), {}], { securityContext: host(true), hostNetwork: true });
  contexts("HostProcess", [host(true), {}], { securityContext: host(true), hostNetwork: true });

  pod.create("a pod's context", { securityContext: { fsGroup: -1, runAsUser: -1, runAsGroup: -1, supplementalGroups: [0, -1], fsGroupChangePolicy: "", supplementalGroupsPolicy: "All", seLinuxChangePolicy: "Never", seccompProfile: {}, appArmorProfile: {}, windowsOptions: { runAsUserName: "" } } });
  const sysctls = (...names: string[]) => ({ sysctls: names.map((name) => ({ name, value: "1" })) });
  pod.create("sysctl names", { securityContext: sysctls("", "A", long(254), "a.b", "a.b", "a/b") });
  pod.create("sysctls of the host", { hostNetwork: true, hostIPC: true, securityContext: sysctls("net.a", "net/a", "network.a", "kernel.sem", "kernel/shmmax", "kernel.shmx", "kernel.msg*", "fs.mqueue.a", "fs/mqueue/a", "fs.mqueue/a", "user.a") });
  pod.create("shared processes", { shareProcessNamespace: true, hostPID: true });
  pod.create("a user namespace", { hostUsers: false, hostNetwork: true, hostPID: true, hostIPC: true, volumes: [{ name: "d", persistentVolumeClaim: { claimName: "d" } }], "containers[0].volumeDevices": [{ name: "d", devicePath: "/d" }] });

  const profiles = { appArmorProfile: VALID[0], seccompProfile: VALID[0], seLinuxOptions: {}, runAsUser: 0, runAsGroup: 0, windowsOptions: {} };
  const all = { hostUsers: true, hostPID: true, hostIPC: true, shareProcessNamespace: false, securityContext: { ...profiles, fsGroup: 0, fsGroupChangePolicy: "Always", ...sysctls("a"), supplementalGroups: [1], supplementalGroupsPolicy: "Merge", seLinuxChangePolicy: "MountOption" }, initContainers: [container("i", { securityContext: { ...profiles, capabilities: {}, readOnlyRootFilesystem: false, privileged: false, allowPrivilegeEscalation: true, procMount: "Default" } })] };
  for (const name of ["linux", "windows", "", "plan9"]) pod.create(`options of all systems on "${name}"`, { ...all, os: { name } });
  pod.create("options of all systems", all);
  pod.create("own resources on Windows", { os: { name: "windows" }, resources: { limits: { cpu: "1" } } });

  pod.each("/metadata.annotations[controller.kubernetes.io/pod-deletion-cost]", ["cheap", "", "+1", "01", "-01", "-", "0", "2147483647", "2147483648", "-2147483648", "-2147483649", "1.0"]);
  pod.each("/metadata.annotations[scheduler.alpha.kubernetes.io/tolerations]", ["", "[", "{}", "null", "[1]", "[null]", '[{"key":1}]', '[{"effect":true}]', '[{"tolerationSeconds":"1"}]', '[{"KEY":"a b","other":1}]', '[{"operator":"Exists"}]']);
  annotated("a mirror pod without a node", { "kubernetes.io/config.mirror": "" });
  pod.create("a mirror pod with a claim", { "/metadata.annotations": { "kubernetes.io/config.mirror": "" }, nodeName: "a", resourceClaims: [{ name: "a" }] });
  c.kind(POD).create("a mirror pod", MIRROR);
  const old = { "scheduler.alpha.kubernetes.io/critical-pod": "", "security.alpha.kubernetes.io/sysctls": "", "security.alpha.kubernetes.io/unsafe-sysctls": "", "pod.beta.kubernetes.io/init-containers": "[]", [POD_SECCOMP]: "unconfined", [`${SECCOMP}app`]: "docker/default" };
  annotated("annotations without effect", old);
  annotated("only an init container annotation", { "pod.alpha.kubernetes.io/init-container-statuses": "[]" });
  template.create("annotations without effect in a template", { "metadata.annotations": old });
  for (const value of ["", "other", "localhost/../a", "localhost/", "localhost/ a", "localhost/a", "unconfined", "runtime/default"]) {
    annotated(`seccomp annotation "${value}"`, { [POD_SECCOMP]: value, [`${SECCOMP}none`]: value });
    annotated(`AppArmor annotation "${value}"`, { [`${APPARMOR}app`]: value });
  }
  annotated("AppArmor for no container", { [`${APPARMOR}none`]: "unconfined" });
  annotated("AppArmor on Windows", { [`${APPARMOR}app`]: "unconfined" }, { os: { name: "windows" } });
  for (const value of ["unconfined", "runtime/default", "docker/default", "localhost/a", "localhost/b"]) {
    const annotations = Object.fromEntries([[POD_SECCOMP, value], ...[0, 1, 2].flatMap((n) => [[`${SECCOMP}c${n}`, value], [`${APPARMOR}c${n}`, value]])]);
    annotated(`fields beside "${value}"`, annotations, { securityContext: { seccompProfile: VALID[1] }, containers: containersWith("securityContext", VALID.map((profile) => ({ seccompProfile: profile, appArmorProfile: profile }))) });
  }
  for (const appArmorProfile of [VALID[0], VALID[1], undefined]) {
    annotated(`AppArmor annotation beside the pod's ${appArmorProfile?.type}`, { [`${APPARMOR}app`]: "unconfined" }, { securityContext: { appArmorProfile } });
    template.create(`AppArmor annotation beside the template's ${appArmorProfile?.type}`, { "metadata.annotations": { [`${APPARMOR}app`]: "unconfined" }, "spec.securityContext": { appArmorProfile } });
  }
});
