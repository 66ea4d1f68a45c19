import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { connect } from "node:http2";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { ApiClient } from "@quorate/client/api-client";
import { findCluster } from "@quorate/client/find-cluster";
import type { KubernetesObject } from "@quorate/object";
import test from "ava";
import { reverted, withDataFirst } from "../src/commands/undo/kind-rules.ts";
import { runUndo } from "../src/commands/undo/run-undo.ts";
import { listCertificates, recordIssued, revoke, unrevoke } from "../src/commands/user/user-certificates.ts";
import { startControlPlane } from "../src/index.ts";

const folder = await mkdtemp(join(tmpdir(), "quorate-undo-"));
const plane = await startControlPlane({
  users: { editor: { clusterRole: "edit" }, viewer: { clusterRole: "view" } },
});
await plane.writeKubeconfig(join(folder, "kubeconfig"));
const cluster = await findCluster({ kubeconfig: join(folder, "kubeconfig") });
const admin = new ApiClient(cluster.endpoint);
const clients = [admin];

test.after.always(async () => {
  for (const client of clients) client.close();
  await plane[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function userOf(user: string) {
  const { certificate: cert, key } = await plane.issueClient({ user });
  clients.push(new ApiClient({ ...cluster.endpoint, cert, key }, { backoffMs: [] }));
  return { client: clients.at(-1)!, cert, key };
}

async function undo(what: string, more = {}, client = admin): Promise<string> {
  const [type = "", name = ""] = what.split("/");
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  await runUndo(client, { type, name, namespace: "default", print, confirm: async () => {}, ...more });
  return lines.join("\n");
}

const statusOf = async (path: string, client = admin) => (await client.request({ path })).status;
const MAPS = "/api/v1/namespaces/default/configmaps";

async function remove(path: string, last = path): Promise<void> {
  await admin.call("DELETE", path);
  while ((await statusOf(last)) !== 404) await pause(20);
}

test("dependents come back with their owner, also after an interruption, given the rights", async (t) => {
  const { uid } = (await admin.call("POST", MAPS, { metadata: { name: "owner" }, data: { k: "1" } }))
    .metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
  await admin.call("POST", MAPS, { metadata: { name: "child", ownerReferences } });
  await remove(`${MAPS}/owner`, `${MAPS}/child`);
  const { client } = await userOf("viewer");
  await t.throwsAsync(undo("cm/owner", {}, client), { message: /nothing was changed: you may not create/ });
  const print = (line: string) => {
    if (line.endsWith("owner created")) throw new Error("interrupted");
  };
  await t.throwsAsync(undo("cm/owner", { print }), { message: "interrupted" });
  t.regex(await undo("cm/owner"), /mend +configmap\/owner\n +create configmap\/child/);
  const [owner, child] = await Promise.all(
    ["owner", "child"].map((one) => admin.call("GET", `${MAPS}/${one}`)),
  );
  t.is(child!.metadata.ownerReferences![0]!.uid, owner!.metadata.uid!);
  t.notRegex(JSON.stringify([owner, child]), /quorate-undo/);
});

test("objects of the same name in several namespaces are told apart", async (t) => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const owner = await admin.call("POST", `${rbac}/clusterroles`, { metadata: { name: "tenant" } });
  const ownerReferences = [
    { apiVersion: owner.apiVersion, kind: owner.kind, name: "tenant", uid: owner.metadata.uid },
  ];
  const roles = ["default", "kube-public"].map((namespace) => `${rbac}/namespaces/${namespace}/roles`);
  for (const path of roles) await admin.call("POST", path, { metadata: { name: "same", ownerReferences } });
  await remove(`${rbac}/clusterroles/tenant`, `${roles[0]}/same`);
  while ((await statusOf(`${roles[1]}/same`)) !== 404) await pause(20);
  const output = await undo("clusterrole/tenant");
  t.regex(
    output,
    /create clusterrole\/tenant\n +create role\/same in default\n +create role\/same in kube-public/,
  );
  t.regex(output, /^role\/same in kube-public created$/m);
});

test("--to-time reverts a change", async (t) => {
  await admin.call("POST", MAPS, { metadata: { name: "changed" }, data: { k: "1" } });
  const toTime = Date.now();
  await pause(5);
  await admin.call("PUT", `${MAPS}/changed`, { metadata: { name: "changed" }, data: { k: "2", more: "x" } });
  await undo("cm/changed", { toTime });
  t.deepEqual((await admin.get(`${MAPS}/changed`)).data, { k: "1" });
  t.regex(await undo("cm/changed", { toTime }), /^Nothing to undo/);
  await t.throwsAsync(undo("cm/changed", { toTime: 1e12 }), { message: /give --from/ });
});

test("claims get their retained volumes, Jobs new selectors, Services free addresses", async (t) => {
  const at = "/api/v1/namespaces/shop";
  await admin.call("POST", "/api/v1/namespaces", { metadata: { name: "shop" } });
  const metadata = { name: "a" };
  const [accessModes, storage] = [["ReadWriteOnce"], { storage: "1Gi" }];
  const claim = await admin.call("POST", `${at}/persistentvolumeclaims`, {
    metadata,
    spec: { accessModes, resources: { requests: storage }, volumeName: "a" },
  });
  const claimRef = { namespace: "shop", name: "a", uid: claim.metadata.uid };
  const volume = { accessModes, capacity: storage, hostPath: { path: "/a" }, claimRef };
  await admin.call("POST", "/api/v1/persistentvolumes", { metadata, spec: volume });
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } };
  await admin.call("POST", "/apis/batch/v1/namespaces/shop/jobs", { metadata, spec: { template } });
  const service = { metadata, spec: { clusterIP: "10.0.0.9", ports: [{ port: 80 }] } };
  await admin.call("POST", `${at}/services`, service);
  await remove(at);
  await admin.call("POST", "/api/v1/namespaces/default/services", service);
  await t.throwsAsync(undo("ns/shop", {}, (await userOf("editor")).client), { message: /you may not list/ });
  t.is(await statusOf(at), 404);
  const output = await undo("ns/shop");
  t.regex(output, /service\/a created; gets a new cluster IP/);
  t.regex(output, /job\/a created/);
  const { spec } = await admin.get("/api/v1/persistentvolumes/a");
  t.deepEqual((spec as { claimRef: unknown }).claimRef, { namespace: "shop", name: "a" });
});

test("what a Pod controls is left out with the Pod", async (t) => {
  const at = "/api/v1/namespaces/default";
  const create = async (path: string, spec: object, owner?: KubernetesObject) => {
    const { apiVersion, kind, metadata } = owner ?? {};
    const ownerReferences = owner && [{ apiVersion, kind, name: "a", uid: metadata?.uid, controller: true }];
    return admin.call("POST", `${at}/${path}`, { metadata: { name: "a", ownerReferences }, spec });
  };
  await plane.until(async () => (await statusOf(`${at}/serviceaccounts/default`)) === 200);
  const owner = await create("configmaps", {});
  const pod = await create("pods", { containers: [{ name: "a", image: "a" }] }, owner);
  const resources = { requests: { storage: "1Gi" } };
  const claim = await create("persistentvolumeclaims", { accessModes: ["ReadWriteOnce"], resources }, pod);
  await admin.call("PUT", `${at}/persistentvolumeclaims/a`, {
    ...claim,
    metadata: { ...claim.metadata, finalizers: [] },
  });
  const toRevision = Number(
    (await admin.call("GET", `${at}/persistentvolumeclaims/a`)).metadata.resourceVersion,
  );
  await remove(`${MAPS}/a`, `${at}/persistentvolumeclaims/a`);
  t.regex(await undo("cm/a", { toRevision }), /skip +1 persistentvolumeclaims/);
  t.is(await statusOf(`${at}/persistentvolumeclaims/a`), 404);
});

test("claims and Secrets exist before the owner whose controller would create others", async (t) => {
  const at = "/api/v1/namespaces/db";
  const sets = "/apis/apps/v1/namespaces/db/statefulsets";
  await admin.call("POST", "/api/v1/namespaces", { metadata: { name: "db" } });
  const labels = { app: "db" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "a", image: "a" }] } };
  const spec = { selector: { matchLabels: labels }, template };
  const owner = await admin.call("POST", sets, { metadata: { name: "db" }, spec });
  const { apiVersion, kind } = owner;
  const ownerReferences = [{ apiVersion, kind, name: "db", uid: owner.metadata.uid, controller: true }];
  const metadata = { name: "db", ownerReferences };
  await admin.call("POST", `${at}/secrets`, { metadata, stringData: { password: "generated" } });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  await admin.call("POST", `${at}/persistentvolumeclaims`, {
    metadata,
    spec: { ...claim, volumeName: "db" },
  });
  await remove(at);
  const print = (line: string) => {
    if (line === "statefulset/db created") throw new Error("interrupted");
  };
  await t.throwsAsync(undo("ns/db", { print }), { message: "interrupted" });
  const paths = [`${at}/secrets/db`, `${at}/persistentvolumeclaims/db`];
  for (const path of paths) t.is(await statusOf(path), 200);
  await undo("ns/db");
  const { uid } = (await admin.call("GET", `${sets}/db`)).metadata;
  for (const path of paths) {
    t.like((await admin.call("GET", path)).metadata.ownerReferences, [{ uid, controller: true }]);
  }
  t.regex(await undo("ns/db"), /claim\/db was created again.* its earlier volume db\.\nNothing to undo/);
});

test("a Secret never moves ahead of its namespace, nor a token Secret ahead of its account", (t) => {
  const item = (plural: string, type?: string) => ({
    resource: { group: "", apiVersion: "v1", kind: "", isNamespaced: true, plural },
    object: { metadata: {}, type } as unknown as KubernetesObject,
  });
  const [tenant, namespace, owner, account] = ["tenants", "namespaces", "dbs", "serviceaccounts"].map((one) =>
    item(one),
  );
  const [token, password] = [item("secrets", "kubernetes.io/service-account-token"), item("secrets")];
  t.deepEqual(withDataFirst([tenant!, namespace!, owner!, account!, token, password]), [
    ...[tenant, namespace, password],
    ...[owner, account, token],
  ]);
});

test("a Pod comes back with the selectors that its label keys had given it", async (t) => {
  const at = "/api/v1/namespaces/default";
  await plane.until(async () => (await statusOf(`${at}/serviceaccounts/default`)) === 200);
  const own = { key: "tier", operator: "In", values: ["web"] };
  const term = { topologyKey: "zone", labelSelector: { matchExpressions: [own] }, matchLabelKeys: ["a"] };
  const terms = {
    requiredDuringSchedulingIgnoredDuringExecution: [{ ...term, mismatchLabelKeys: ["b", "tier"] }],
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }],
  };
  const pod = await admin.call("POST", `${at}/pods`, {
    metadata: { name: "spread", labels: { a: "1", b: "2" } },
    spec: {
      containers: [{ name: "a", image: "a" }],
      affinity: { podAffinity: terms, podAntiAffinity: terms },
      topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }],
    },
  });
  await remove(`${at}/pods/spread`);
  await undo("pod/spread");
  t.deepEqual((await admin.call("GET", `${at}/pods/spread`)).spec, pod.spec);
});

test("undo says what it can't bring back: a Pod's spec, and what a deletion had already taken", async (t) => {
  const pods = "/api/v1/namespaces/default/pods";
  await plane.until(
    async () => (await statusOf("/api/v1/namespaces/default/serviceaccounts/default")) === 200,
  );
  const spec = { containers: [{ name: "b", image: "old" }] };
  const pod = await admin.call("POST", pods, { metadata: { name: "b", finalizers: ["a.io/b"] }, spec });
  const asOf = ({ metadata }: KubernetesObject) => ({ toRevision: Number(metadata.resourceVersion) });
  const changed = await admin.call(
    "PUT",
    `${pods}/b`,
    JSON.parse(JSON.stringify(pod).replace('"old"', '"new"')),
  );
  t.regex(await undo("pod/b", asOf(pod)), /pod\/b keeps its spec.*spec\.containers\[b\]\.image/);
  const leaving = await admin.call("DELETE", `${pods}/b`);
  await admin.call("PUT", `${pods}/b`, { ...leaving, metadata: { ...leaving.metadata, finalizers: [] } });
  t.regex(await undo("pod/b", { ...asOf(leaving), dryRun: true }), /pod\/b was already being deleted/);
  t.notRegex(await undo("pod/b", { ...asOf(changed), dryRun: true }), /already being deleted/);
});

test("a repeated undo leaves the token and the binding that controllers gave to what came back", (t) => {
  const resource = { group: "", apiVersion: "v1", kind: "", isNamespaced: true };
  const secret = (uid: string) => ({
    metadata: { uid, annotations: { "kubernetes.io/service-account.uid": uid } },
    type: "kubernetes.io/service-account-token",
    data: { token: uid },
  });
  const claim = (uid: string) => ({
    metadata: {
      uid,
      annotations: { "pv.kubernetes.io/bind-completed": "yes", "volume.kubernetes.io/selected-node": uid },
    },
  });
  for (const [plural, make] of Object.entries({ secrets: secret, persistentvolumeclaims: claim })) {
    const [object, current] = [make("old"), make("new")] as unknown as [KubernetesObject, KubernetesObject];
    t.like(reverted({ resource: { ...resource, plural }, object }, current), current);
  }
});

test("a revoked certificate loses its watches and is rejected until it is unrevoked", async (t) => {
  const [first, second, editor] = [await userOf("jane"), await userOf("jane"), await userOf("editor")];
  const roleRef = { kind: "ClusterRole", name: "cluster-admin" };
  const binding = { metadata: { name: "jane" }, roleRef, subjects: [{ kind: "User", name: "jane" }] };
  await admin.call("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding);
  const watch = (await first.client.open("GET", `${MAPS}?watch=1`)).resume();
  const tls = { ca: plane.authority, cert: first.cert, key: first.key };
  const session = connect(plane.url, tls).on("error", () => {});
  const stream = session.request({ ":path": `${MAPS}?watch=1` }).on("error", () => {});
  await once(stream.resume(), "response");
  const upgrade = { connection: "Upgrade", upgrade: "websocket", origin: plane.url };
  const headers = {
    ...upgrade,
    "sec-websocket-version": "13",
    "sec-websocket-key": btoa("0123456789abcdef"),
  };
  const [, webSocket] = await once(get(`${plane.url}${MAPS}?watch=1`, { ...tls, headers }), "upgrade");
  const ended = Promise.all(
    [watch, session, webSocket.resume()].map(
      (one) => new Promise((resolve) => one.on("error", () => {}).once("close", resolve)),
    ),
  );
  const file = join(folder, "jane.crt");
  await writeFile(file, `\ufeff${first.cert.replaceAll("\n", "\r\n")}`);
  await t.throwsAsync(revoke(first.client, cluster, { file }), { message: /that you are using/ });
  t.true((await revoke(admin, cluster, { file })).isEnforced);
  await ended;
  t.deepEqual([await statusOf(MAPS, first.client), await statusOf(MAPS, second.client)], [401, 200]);
  const list = "/api/v1/namespaces/kube-system/configmaps";
  for (const path of [list, `${list}/quorate-revoked-certificates`]) {
    await editor.client.request({ method: "DELETE", path });
    t.is(await statusOf(MAPS, first.client), 401);
  }
  await revoke(admin, cluster, { user: "jane" });
  t.is(await statusOf(MAPS, second.client), 401);
  const third = await userOf("jane");
  t.is(await recordIssued(cluster, third.cert), undefined);
  t.is(await statusOf(MAPS, third.client), 200);
  const listed = (await listCertificates(admin, cluster)).filter(({ user }) => user === "jane");
  t.deepEqual(listed.map(({ revokedAt }) => revokedAt !== undefined).sort(), [false, true, true]);
  await unrevoke(admin, cluster, { user: "jane" });
  t.is(await statusOf(MAPS, first.client), 200);
});
