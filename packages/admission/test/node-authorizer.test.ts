import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type AccessAttributes, NodeAuthorizer, NodeReferenceInformer, type UserInfo } from "@quorate/auth";
import { SystemClock, silent } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import { StoredMessages } from "@quorate/schema";
import test from "ava";
import { openFixture, pod } from "./support/admission-fixture.ts";

function node(name: string): UserInfo {
  return {
    name: `system:node:${name}`,
    uid: "",
    groups: ["system:nodes", "system:authenticated"],
    extra: {},
  };
}

function wanted(
  verb: string,
  what: string,
  name = "",
  more: Partial<AccessAttributes> = {},
): AccessAttributes {
  const [group, resource = "", subresource = ""] = what.split("/") as [string, string, string?];
  const place = { namespace: "default", name, path: "" };
  return { isResource: true, verb, group, version: "v1", resource, subresource, ...place, ...more };
}

const webPod = {
  ...pod({
    nodeName: "n1",
    serviceAccountName: "web",
    imagePullSecrets: [{ name: "pull" }],
    containers: [
      {
        name: "main",
        image: "nginx",
        env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "settings", key: "a" } } }],
        envFrom: [{ secretRef: { name: "environment" } }],
      },
    ],
    volumes: [
      { name: "data", persistentVolumeClaim: { claimName: "data" } },
      { name: "all", projected: { sources: [{ configMap: { name: "projected" } }] } },
    ],
  }),
} as KubernetesObject;

const volume = {
  kind: "PersistentVolume",
  apiVersion: "v1",
  metadata: { name: "pv1" },
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    claimRef: { namespace: "default", name: "data" },
    csi: {
      driver: "d",
      volumeHandle: "h",
      nodeStageSecretRef: { namespace: "default", name: "stage" },
      controllerExpandSecretRef: { namespace: "default", name: "controller" },
    },
  },
} as unknown as KubernetesObject;

test("a node reads what its pods refer to, and nothing else", async (t) => {
  const fixture = await openFixture();
  const references = new NodeReferenceInformer(fixture.stores, new SystemClock(), silent);
  try {
    const authorizer = new NodeAuthorizer(references);
    const may = async (who: UserInfo, what: AccessAttributes) =>
      (await authorizer.authorize(who, what)).decision === "allow";
    const stored = await fixture.add(webPod);
    await fixture.add(volume);
    const related: readonly AccessAttributes[] = [
      wanted("get", "/pods", "p"),
      wanted("get", "/configmaps", "settings"),
      wanted("watch", "/configmaps", "projected"),
      wanted("list", "/secrets", "environment"),
      wanted("get", "/secrets", "pull"),
      wanted("get", "/persistentvolumeclaims", "data"),
      wanted("patch", "/persistentvolumeclaims/status", "data"),
      wanted("get", "/persistentvolumes", "pv1", { namespace: "" }),
      wanted("get", "/secrets", "stage"),
      wanted("create", "/serviceaccounts/token", "web"),
    ];
    for (const what of related) {
      const title = `${what.verb} ${what.resource} ${what.name}`;
      t.true(await may(node("n1"), what), title);
      t.false(await may(node("n2"), what), `${title} by another node`);
    }
    t.false(await may(node("n1"), wanted("get", "/secrets", "controller")));
    t.false(await may(node("n1"), wanted("update", "/secrets", "pull")));
    t.deepEqual(await authorizer.authorize(node("n1"), wanted("get", "/secrets", "other")), {
      decision: "noOpinion",
      reason: "no relationship found between node 'n1' and this object",
    });

    const context = { subresource: "", now: "2026-01-01T00:00:00Z", userName: "", userGroups: [] } as const;
    const deletion = { ...context, namespace: "default", dryRun: false };
    await fixture.stores
      .store("", "pods")
      .delete("default", stored.metadata.name!, { gracePeriodSeconds: 0 }, deletion);
    t.false(await may(node("n1"), wanted("get", "/secrets", "pull")), "the pod is gone");

    await fixture.add(webPod);
    t.true(await may(node("n1"), wanted("get", "/secrets", "pull")));
    const value = Buffer.from(JSON.stringify({ ...stored, spec: { ...stored.spec, nodeName: "" } }));
    await fixture.kv.put({ key: Buffer.from("/registry/pods/default/p"), value });
    t.false(await may(node("n1"), wanted("get", "/secrets", "pull")), "it was replaced by one on no node");
  } finally {
    references.stop();
    await fixture.close();
  }
});

test("a node reaches through every field of a stored pod, but not through a mirror pod", async (t) => {
  const fixture = await openFixture();
  const references = new NodeReferenceInformer(fixture.stores, new SystemClock(), silent);
  t.teardown(() => [references.stop(), fixture.close()][1]);
  const container = (name: string) => ({
    name,
    image: "nginx",
    env: [{ name: "A", valueFrom: { secretKeyRef: { name: `${name}-env`, key: "a" } } }],
    envFrom: [{ configMapRef: { name: `${name}-from` } }],
  });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const created = await fixture.add(
    pod({
      nodeName: "n1",
      initContainers: [container("init")],
      containers: [container("main")],
      volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claim } } }],
      resourceClaims: [
        { name: "direct", resourceClaimName: "named" },
        { name: "template", resourceClaimTemplateName: "t" },
      ],
    }),
  );
  const messages = new StoredMessages(fixture.schema, { group: "", version: "v1", kind: "Pod" });
  const put = async (nodeName: string, annotations: Record<string, string>) => {
    const value = messages.encode({
      ...created,
      metadata: { ...created.metadata, annotations },
      spec: { ...created.spec, nodeName, ephemeralContainers: [container("debug")] },
      status: {
        resourceClaimStatuses: [{ name: "template", resourceClaimName: "generated" }],
        extendedResourceClaimStatus: { resourceClaimName: "extended", requestMappings: [] },
      },
    });
    await fixture.kv.put({ key: Buffer.from("/registry/pods/default/p"), value });
    t.truthy((await fixture.stores.store("", "pods").get("default", "p")).message);
    return references.references();
  };
  const targets = [
    ...["init", "main", "debug"].map((name) => `secrets/default/${name}-env`),
    ...["init", "main", "debug"].map((name) => `configmaps/default/${name}-from`),
    ...["named", "generated", "extended"].map((name) => `resourceclaims/default/${name}`),
    "persistentvolumeclaims/default/p-scratch",
  ];
  const graph = await put("n1", {});
  for (const target of targets) t.true(graph.reaches("n1", target), target);
  await put("n2", { "kubernetes.io/config.mirror": "" });
  t.true(graph.reaches("n2", "pods/default/p"));
  for (const target of targets) t.false(graph.reaches("n2", target), target);
});

const none = { references: () => Promise.reject(new Error("nothing is to be looked up")) };

const RULES: readonly (readonly [string, AccessAttributes, boolean])[] = [
  ["its own Node", wanted("get", "/nodes", "n1", { namespace: "" }), true],
  ["another Node", wanted("get", "/nodes", "n2", { namespace: "" }), false],
  ["its lease", wanted("update", "coordination.k8s.io/leases", "n1", { namespace: "kube-node-lease" }), true],
  ["a lease elsewhere", wanted("update", "coordination.k8s.io/leases", "n1"), false],
  ["pods on it", wanted("list", "/pods", "", { fieldSelector: "spec.nodeName=n1" }), true],
  ["pods on another", wanted("list", "/pods", "", { fieldSelector: "spec.nodeName=n2" }), false],
  ["pods without one", wanted("list", "/pods", "", { fieldSelector: "spec.nodeName!=n1" }), false],
  ["services", wanted("watch", "/services", "", { namespace: "" }), true],
  ["deployments", wanted("list", "apps/deployments"), false],
];

for (const [title, what, expected] of RULES) {
  test(`a kubelet and ${title}`, async (t) => {
    const { decision } = await new NodeAuthorizer(none).authorize(node("n1"), what);
    t.is(decision === "allow", expected);
  });
}

test("who is no node is nobody's concern here", (t) => {
  const impostor = { ...node("n1"), groups: ["system:authenticated"] };
  const answer = new NodeAuthorizer(none).authorize(impostor, wanted("get", "/secrets", "pull"));
  t.deepEqual(answer, { decision: "noOpinion", reason: "" });
});

test("a pod whose references nobody has asked for does not keep its previous revision alive", async (t) => {
  setFlagsFromString("--expose-gc");
  const fixture = await openFixture();
  const references = new NodeReferenceInformer(fixture.stores, new SystemClock(), silent);
  t.teardown(() => [references.stop(), fixture.close()][1]);
  await references.references();
  const stored = await fixture.add(webPod);
  const first = new WeakRef(await fixture.stores.store("", "pods").get("default", "p"));
  const put = (name: string, filler: string) => {
    const metadata = { ...stored.metadata, name, resourceVersion: undefined, annotations: { filler } };
    const value = Buffer.from(JSON.stringify({ ...stored, metadata }));
    return fixture.kv.put({ key: Buffer.from(`/registry/pods/default/${name}`), value });
  };
  await put("p", "");
  // Pushes both revisions out of the cache's recent events.
  for (let i = 0; i < 120; i++) {
    await put("other", "x".repeat(100_000));
    await references.references();
  }
  await new Promise(setImmediate);
  runInNewContext("gc")();
  t.is(first.deref(), undefined);
});
