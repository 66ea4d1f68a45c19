/** What only an older server or other feature gates could have stored, so that test/compat can't reach it. */
import { DEFAULT_FEATURE_GATES, FeatureGates } from "@quorate/base/feature-gates";
import type { JsonObject } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { PodTemplate, PodTemplateSpec } from "@quorate/schema/api/core/v1";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { validatePodTemplate } from "../src/core/pod/validation/pod.ts";
import { decoded } from "./support/decoded.ts";

const schema = builtinSchema();
const kind = schema.kindOf([...schema.resources()].find((one) => one.kind === "PodTemplate")!);
const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

function templateOf(spec: object, metadata: object = {}): PodTemplateSpec {
  const template = { metadata, spec: { ...containers({}), ...spec } };
  const object = decoded({ apiVersion: "v1", kind: "PodTemplate", template });
  kind.applyDefaults(object as unknown as JsonObject, { now: "2026-01-01T00:00:00Z" });
  return (object as unknown as PodTemplate).template;
}

function containers(more: object, list = "containers") {
  return { [list]: [{ name: list.toLowerCase(), image: "i", ...more }] };
}

const badValue = { matchExpressions: [{ key: "a", operator: "In", values: ["b c"] }] };
const spread = (more: object) => ({
  topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "k", whenUnsatisfiable: "DoNotSchedule", ...more }],
});
const restarts = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
const off = new FeatureGates({
  overrides: {
    ContainerRestartRules: false,
    RestartAllContainersOnContainerExits: false,
    SELinuxMount: false,
  },
});
const restartAll = { action: "RestartAllContainers", exitCodes: { operator: "In" } };

const KEPT: Record<string, [PodTemplateSpec, FeatureGates?]> = {
  "a deletion cost": [templateOf({}, { annotations: { "controller.kubernetes.io/pod-deletion-cost": "x" } })],
  "partial huge pages": [
    templateOf(containers({ resources: { limits: { cpu: "1", "hugepages-2Mi": "3Mi" } } })),
  ],
  "a node label value": [
    templateOf({ affinity: { nodeAffinity: { [REQUIRED]: { nodeSelectorTerms: [badValue] } } } }),
  ],
  "a pod label value": [
    templateOf({
      affinity: { podAffinity: { [REQUIRED]: [{ topologyKey: "k", labelSelector: badValue }] } },
    }),
  ],
  "a spread selector": [templateOf(spread({ labelSelector: badValue }))],
  "a token's path": [
    templateOf({
      volumes: [{ name: "v", projected: { sources: [{ serviceAccountToken: { path: "/t" } }] } }],
    }),
  ],
  "an empty image volume": [templateOf({ volumes: [{ name: "v", image: {} }] })],
  "a sysctl of the host": [
    templateOf({ hostNetwork: true, securityContext: { sysctls: [{ name: "net.a" }] } }),
  ],
  "the host network in a user namespace": [templateOf({ hostUsers: false, hostNetwork: true })],
  "a device in a user namespace": [
    templateOf({
      hostUsers: false,
      volumes: [{ name: "v", persistentVolumeClaim: { claimName: "c" } }],
      ...containers({ volumeDevices: [{ name: "v", devicePath: "/v" }] }),
    }),
  ],
  CAP_SYS_ADMIN: [
    templateOf(
      containers({
        securityContext: { allowPrivilegeEscalation: false, capabilities: { add: ["CAP_SYS_ADMIN"] } },
      }),
    ),
  ],
  "an init container's restart on resize": [
    templateOf(containers({ resizePolicy: restarts }, "initContainers")),
  ],
  "a comparing toleration": [templateOf({ tolerations: [{ key: "a", operator: "Gt", value: "1" }] })],
  "restart rules": [
    templateOf(containers({ restartPolicy: "Never", restartPolicyRules: [restartAll] })),
    off,
  ],
  "SELinux mount options": [templateOf({ securityContext: { seLinuxChangePolicy: "MountOption" } }), off],
};

for (const [title, [template, gates = DEFAULT_FEATURE_GATES]] of Object.entries(KEPT)) {
  test(`a template may keep ${title}, which a valid one can't get`, (t) => {
    const errorsAfter = (old: PodTemplateSpec) => {
      const errors = new FieldErrors();
      validatePodTemplate(template, "template", errors, { gates }, old);
      return errors.list;
    };
    t.deepEqual(errorsAfter(template), []);
    t.is(errorsAfter(templateOf({})).length, 1);
  });
}
