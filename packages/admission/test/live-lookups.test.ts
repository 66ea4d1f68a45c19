import type { LocalKv } from "@quorate/mvcc";
import type { KubernetesObject } from "@quorate/object";
import { account, admin, allowing, pod } from "./support/admission-fixture.ts";
import { lag } from "./support/lag.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const store = (kv: LocalKv, key: string, kind: string, more: object) => {
  const object = { kind, apiVersion: "v1", metadata: { name: "a", namespace: "default" }, ...more };
  return kv.put({
    key: Buffer.from(`/registry/${key}/default/a`),
    value: Buffer.from(JSON.stringify(object)),
  });
};
const only = { prepareKv: lag, disabled: ["NamespaceLifecycle", "ServiceAccount"] };

test(
  "a namespace's first quota holds on a server whose cache lags",
  withFixture(async (t, { kv, admit }) => {
    const hard = { serviceaccounts: "0", "count/serviceaccounts": "0" };
    await store(kv, "resourcequotas", "ResourceQuota", { spec: { hard }, status: { hard, used: hard } });
    t.regex((await rejectionOf(t, () => admit(account("a")))).message, /exceeded quota/);
  }, only),
);

test(
  "a namespace's first LimitRange holds on a server whose cache lags",
  withFixture(async (t, { kv, admit }) => {
    const limits = [{ type: "Container", default: { cpu: "1" } }];
    await store(kv, "limitranges", "LimitRange", { spec: { limits } });
    t.like((await admit(pod())).spec, { containers: [{ resources: { limits: { cpu: "1" } } }] });
  }, only),
);

test(
  "nothing is created in a namespace that only a lagging cache still has",
  withFixture(
    async (t, { kv, stores, admit }) => {
      await stores.latest();
      await kv.deleteRange({ key: Buffer.from("/registry/namespaces/default") });
      t.is((await rejectionOf(t, () => admit(account("a")))).code, 404);
    },
    { prepareKv: lag },
  ),
);

const put = (kv: LocalKv, key: string, object: KubernetesObject) =>
  kv.put({ key: Buffer.from(`/registry/${key}`), value: Buffer.from(JSON.stringify(object)) });

test(
  "administrative access to devices follows the namespace's latest label",
  withFixture(async (t, { kv, stores, admit }) => {
    const label = (value: string) => {
      const metadata = { name: "default", labels: { "resource.kubernetes.io/admin-access": value } };
      return put(kv, "namespaces/default", { kind: "Namespace", apiVersion: "v1", metadata });
    };
    const spec = { devices: { requests: [{ exactly: { adminAccess: true } }] } };
    const claim = { kind: "ResourceClaim", apiVersion: "resource.k8s.io/v1", metadata: { name: "c" }, spec };
    await stores.latest();
    await label("true");
    await t.notThrowsAsync(admit(claim));
    await label("false");
    t.regex((await rejectionOf(t, () => admit(claim))).message, /admin access/);
  }, only),
);

test(
  "a binding's author needs to read the latest paramKind of its policy",
  withFixture(
    async (t, { kv, admit }) => {
      const policy = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: "a" } };
      const setKind = (kind: string) => {
        const spec = { paramKind: { apiVersion: "v1", kind } };
        return put(kv, "validatingadmissionpolicies/a", {
          ...policy,
          kind: "ValidatingAdmissionPolicy",
          spec,
        });
      };
      const spec = { policyName: "a", paramRef: { name: "p" } };
      const binding = { ...policy, kind: "ValidatingAdmissionPolicyBinding", spec };
      const bind = () => admit(binding, { user: { ...admin, groups: [] } });
      await setKind("ConfigMap");
      await t.notThrowsAsync(bind);
      await setKind("Secret");
      t.regex((await rejectionOf(t, bind)).message, /object referenced by paramRef/);
    },
    { ...only, authorizer: allowing("get configmaps p") },
  ),
);
