import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { ApiClient, Reflector } from "@quorate/client";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { findObjects } from "../src/commands/undo/find-objects.ts";
import type { Past } from "../src/commands/undo/past.ts";
import { UndoApi } from "../src/commands/undo/undo-api.ts";
import { startControlPlane } from "../src/index.ts";

test("a reflector lists in pages, and reports the list once it is whole", async (t) => {
  await using plane = await startControlPlane();
  const { certificate: cert, key } = await plane.issueClient({ user: "a", groups: ["system:masters"] });
  const api = new ApiClient({ url: plane.url, ca: plane.authority, cert, key });
  t.teardown(() => api.close());
  const call = api.call.bind(api);
  let pages = 0;
  api.call = (method, path) => {
    pages++;
    return call(method, path.replace(/limit=\d+/, "limit=1"));
  };
  const seen: string[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  const reflector = new Reflector(
    { api, path: "/api/v1/namespaces?fieldSelector=metadata.name!%3Ddefault", log: () => {} },
    {
      seen: ({ kind, metadata }) => seen.push(`${pages} ${kind} ${metadata.name}`),
      gone() {},
      listed: resolve,
    },
  );
  await promise;
  reflector.stop();
  t.deepEqual(seen, ["3 Namespace kube-node-lease", "3 Namespace kube-public", "3 Namespace kube-system"]);
});

test("undo does not hold the pods of other owners in memory", async (t) => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const api = new UndoApi(new ApiClient({ url: "https://unused.invalid" }));
  const [pods, nodes] = [
    { group: "", apiVersion: "v1", plural: "pods", kind: "Pod", isNamespaced: true },
    { group: "", apiVersion: "v1", plural: "nodes", kind: "Node", isNamespaced: false },
  ];
  api.resources = [pods, nodes];
  const objectOf = (name: string, owner?: string) =>
    ({ metadata: { name, uid: name, ownerReferences: owner && [{ uid: owner }] } }) as KubernetesObject;
  let unrelated: WeakRef<KubernetesObject> | undefined;
  const past: Past = {
    changes: async () => [],
    revisionAt: async () => 1,
    async *list(resource) {
      if (resource === pods) {
        unrelated = new WeakRef(objectOf("unrelated", "n2"));
        yield unrelated.deref()!;
        yield* [objectOf("grandchild", "child"), objectOf("child", "n1")];
        return;
      }
      yield objectOf("n1");
      await setImmediate();
      collect();
      t.is(unrelated!.deref(), undefined);
    },
  };
  const { items } = await findObjects(
    api,
    past,
    { resource: nodes, namespace: "", name: "n1", isRelease: false },
    1,
  );
  t.is(items.map(({ object }) => object.metadata.name).join(), "n1,child,grandchild");
});
