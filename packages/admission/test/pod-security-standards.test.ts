import type { JsonObject } from "@quorate/object";
import test from "ava";
import { PodUnderCheck } from "../src/plugins/pod-security/pod-under-check.ts";
import { levelText, parseLevel, parseMinor } from "../src/plugins/pod-security/security-policy.ts";
import { violationsOf } from "../src/plugins/pod-security/security-standards.ts";

const HARDENED = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
};

function judge(asked: string, spec: JsonObject, annotations: Record<string, string> = {}): string {
  const [level = "", version = ""] = asked.split(":");
  const judged = { level: parseLevel(level)!, minor: parseMinor(version)! };
  const pod = { containers: [{ name: "a", securityContext: HARDENED }], ...spec };
  return violationsOf(judged, new PodUnderCheck(annotations, pod))
    .map(({ reason, detail }) => `${reason} (${detail})`)
    .join(", ");
}

const security = (securityContext: JsonObject, name = "a") => ({ name, securityContext });

/** What is asked, of which pod, and what is said; "" where it is taken. */
const cases: readonly (readonly [asked: string, spec: JsonObject, said: string])[] = [
  ["restricted:latest", {}, ""],
  ["privileged:latest", { hostPID: true }, ""],
  ["baseline:latest", { hostPID: true, hostIPC: true }, "host namespaces (hostPID=true, hostIPC=true)"],
  [
    "baseline:latest",
    { containers: [security({ privileged: true }), security({ privileged: true }, "b")] },
    'privileged (containers "a", "b" must not set securityContext.privileged=true)',
  ],
  [
    "baseline:latest",
    { containers: [security({ capabilities: { add: ["SYS_TIME", "CHOWN", "BPF"] } })] },
    'non-default capabilities (container "a" must not include "BPF", "SYS_TIME" ' +
      "in securityContext.capabilities.add)",
  ],
  [
    "baseline:latest",
    { containers: [{ name: "a", ports: [{ hostPort: 9000 }, { hostPort: 80 }] }] },
    'hostPort (container "a" uses hostPorts 80, 9000)',
  ],
  [
    "baseline:v1.34",
    { containers: [{ name: "a", livenessProbe: { httpGet: { host: "10.0.0.1" } } }] },
    'probe or lifecycle host (container "a" uses probe or lifecycle host "10.0.0.1")',
  ],
  ["baseline:v1.33", { containers: [{ name: "a", livenessProbe: { httpGet: { host: "10.0.0.1" } } }] }, ""],
  [
    "baseline:v1.26",
    {
      securityContext: { sysctls: [{ name: "net.ipv4.ip_local_reserved_ports" }, { name: "kernel.msgmax" }] },
    },
    "forbidden sysctls (net.ipv4.ip_local_reserved_ports, kernel.msgmax)",
  ],
  ["baseline:v1.27", { securityContext: { sysctls: [{ name: "net.ipv4.ip_local_reserved_ports" }] } }, ""],
  [
    "baseline:latest",
    { securityContext: { seLinuxOptions: { type: "spc_t", role: "r" } } },
    'seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "spc_t"; role may not be set)',
  ],
  [
    "restricted:latest",
    {
      volumes: [
        { name: "v", hostPath: { path: "/" } },
        { name: "w", emptyDir: {} },
        { name: "x", nfs: {} },
      ],
    },
    'restricted volume types (volumes "v", "x" use restricted volume types "hostPath", "nfs")',
  ],
  [
    "restricted:latest",
    { containers: [{ name: "a" }] },
    'allowPrivilegeEscalation != false (container "a" must set ' +
      "securityContext.allowPrivilegeEscalation=false), " +
      'unrestricted capabilities (container "a" must set securityContext.capabilities.drop=["ALL"]), ' +
      'runAsNonRoot != true (pod or container "a" must set securityContext.runAsNonRoot=true), ' +
      'seccompProfile (pod or container "a" must set securityContext.seccompProfile.type to ' +
      '"RuntimeDefault" or "Localhost")',
  ],
  ["restricted:latest", { containers: [{ name: "a" }], os: { name: "windows" }, hostUsers: false }, ""],
  [
    "restricted:v1.34",
    { hostUsers: false, containers: [security({ ...HARDENED, runAsUser: 0 })] },
    'runAsUser=0 (container "a" must not set runAsUser=0)',
  ],
  ["restricted:v1.35", { hostUsers: false, containers: [security({ ...HARDENED, runAsUser: 0 })] }, ""],
  [
    "restricted:latest",
    { hostUsers: false, containers: [security({ ...HARDENED, procMount: "Unmasked" })] },
    'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
  ],
];

for (const [index, [asked, spec, said]] of cases.entries()) {
  test(`${index + 1}: ${asked} ${said === "" ? "takes" : "rejects"} ${Object.keys(spec).join(", ")}`, (t) => {
    t.is(judge(asked, spec), said);
  });
}

test("profiles in annotations are judged where they were all there was", (t) => {
  const seccomp = { "seccomp.security.alpha.kubernetes.io/pod": "unconfined" };
  const said = 'forbidden annotation seccomp.security.alpha.kubernetes.io/pod="unconfined"';
  t.is(judge("baseline:v1.18", {}, seccomp), `seccompProfile (${said})`);
  t.is(judge("baseline:v1.19", {}, seccomp), "");
  const armor = { "container.apparmor.security.beta.kubernetes.io/a": "unconfined" };
  t.regex(judge("baseline:latest", {}, armor), /^forbidden AppArmor profile \(annotation must not set/);
});

test("levels and versions are written as in labels", (t) => {
  t.is(levelText({ level: "baseline", minor: parseMinor("v1.9")! }), "baseline:v1.9");
  t.is(levelText({ level: "baseline", minor: parseMinor("latest")! }), "baseline:latest");
  for (const wrong of ["1.9", "v1.09", "v2.0", "v1.x", ""]) t.is(parseMinor(wrong), undefined);
});
