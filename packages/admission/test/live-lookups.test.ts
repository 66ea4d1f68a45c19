import type { LocalKv } from "@quorate/mvcc";
import { account, pod } from "./support/admission-fixture.ts";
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
