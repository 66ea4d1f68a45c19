/** The ServiceAccount plugin. */
import { cases } from "../../src/cases.ts";
import { POD } from "./objects.ts";

const PATH = "/var/run/secrets/kubernetes.io/serviceaccount";

export default cases({}, (c) => {
  const account = (name: string, more: object, enforce?: string) => c.given({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name, annotations: enforce && { "kubernetes.io/enforce-mountable-secrets": enforce } }, ...more });
  const secrets = { secrets: [{ name: "ok" }], imagePullSecrets: [{ name: "pull" }] };
  account("strict", secrets, "T");
  account("lax", secrets, "yes");
  account("unmounted", { automountServiceAccountToken: false });
  const pod = c.kind(POD).at("spec").with({ automountServiceAccountToken: undefined });
  pod.each("serviceAccountName", ["strict", "unmounted", "missing", "Not a name"]);
  pod.create("deprecated field", { serviceAccount: "lax" });
  pod.create("the pod overrides the account", { serviceAccountName: "unmounted", automountServiceAccountToken: true });
  const mounted = (name: string) => ({ name, image: "i", volumeMounts: [{ name: "v", mountPath: PATH }] });
  pod.create("own mounts", { volumes: [{ name: "v" }], containers: [mounted("c")], initContainers: [mounted("i")] });
  pod.create("own token volume", { volumes: [{ name: "v" }, { name: "kube-api-access-own" }], containers: [mounted("c")], initContainers: [{ name: "i", image: "i" }] });

  const env = (name: string) => ({ env: [{ name: "A", value: "a" }, { name: "B", valueFrom: { secretKeyRef: { name, key: "k" } } }] });
  const envFrom = (name: string) => ({ envFrom: [{ configMapRef: { name: "m" } }, { secretRef: { name } }] });
  const users = [env("ok"), env("other"), envFrom("ok"), envFrom("other")].map((use) => ({ name: "x", image: "i", ...use }));
  const strict = pod.with({ serviceAccountName: "strict", automountServiceAccountToken: false });
  for (const list of ["containers[+]", "initContainers[+]"]) strict.each(list, users);
  strict.each("volumes[+]", [{ name: "v", secret: { secretName: "ok" } }, { name: "v", secret: { secretName: "other" } }, { name: "v", projected: { sources: [{ secret: { name: "other" } }] } }]);
  strict.each("imagePullSecrets", [[{ name: "pull" }, { name: "ok" }], [{ name: "pull" }]]);
  strict.create("forbidden before invalid", { "containers[+]": { ...users[1], name: "X" } });
  strict.create("not enforced", { serviceAccountName: "lax", "containers[+]": users[1], imagePullSecrets: [{ name: "own" }] });
  for (const user of users) strict.update("", { "ephemeralContainers[+]": user }, { sub: "ephemeralcontainers" });
  pod.update("ephemeral container, not enforced", { "ephemeralContainers[+]": users[1] }, { sub: "ephemeralcontainers" });

  const mirror = pod.with({ "/metadata.annotations": { "kubernetes.io/config.mirror": "" }, nodeName: "n" });
  c.section("mirror pod", () => {
    mirror.create("plain");
    mirror.create("account", { serviceAccountName: "default" });
    mirror.create("pull secret", { imagePullSecrets: [{ name: "a" }] });
    mirror.create("pull secret without a name", { imagePullSecrets: [{}] });
    mirror.create("variable", { "containers[+]": users[0] });
    mirror.create("account in an invalid pod", { serviceAccountName: "default", "containers[0].name": "X" });
    mirror.each("volumes[+]", [{ name: "v", projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }, { name: "v", projected: { sources: [{ configMap: { name: "m" } }] } }, { name: "v", csi: { driver: "a.b", nodePublishSecretRef: { name: "s" } } }, { name: "v", azureFile: { secretName: "s", shareName: "s" } }]);
    mirror.update("ephemeral container", { "ephemeralContainers[+]": users[0] }, { sub: "ephemeralcontainers" });
  });

  account("gone", {});
  const orphan = c.given({ ...POD, metadata: { name: "orphan" }, spec: { ...POD.spec, serviceAccountName: "gone" } });
  c.request("the account is deleted", "DELETE /api/v1/namespaces/{ns}/serviceaccounts/gone");
  c.pause();
  orphan.update("ephemeral container without the account", { "spec.ephemeralContainers[+]": users[0] }, { sub: "ephemeralcontainers" });
});
