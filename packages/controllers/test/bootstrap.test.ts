import { builtinSchema } from "@quorate/kinds";
import { type KubernetesObject, stringIn } from "@quorate/object";
import test from "ava";
import { Bootstrap } from "../src/bootstrap/bootstrap.ts";
import { startControllers } from "../src/start-controllers.ts";
import { serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";

const AUTHORITY = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

function start(t: { teardown(run: () => unknown): void }, plane: ControlPlane, clientAuthority = AUTHORITY) {
  const running = startControllers({
    ...plane,
    leadership: { isLeader: true, onChange: () => () => {} },
    bootstrap: {
      authentication: { clientAuthority },
      serviceRanges: "10.0.0.0/24",
      serviceAddress: "10.0.0.1",
      securePort: 6443,
    },
    rootCertificate: AUTHORITY,
    namespaceSettleMs: 0,
  });
  t.teardown(() => running.stop());
  return running;
}

test("a fresh cluster has the objects that kube-apiserver makes at its start", async (t) => {
  const plane = await controlPlane(t);
  await start(t, plane).bootstrapped();
  const count = async (group: string, resource: string) =>
    (await plane.store(group, resource).list({ namespace: "" })).items.length;
  t.is(await count("", "namespaces"), 4);
  t.is(await count("rbac.authorization.k8s.io", "clusterroles"), 73);
  t.is(await count("rbac.authorization.k8s.io", "clusterrolebindings"), 54);
  t.is(await count("rbac.authorization.k8s.io", "roles"), 7);
  t.is(await count("rbac.authorization.k8s.io", "rolebindings"), 7);
  t.is(await count("flowcontrol.apiserver.k8s.io", "flowschemas"), 11);
  t.is(await count("flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations"), 8);
  t.is(await count("scheduling.k8s.io", "priorityclasses"), 2);
  t.is(await count("apiregistration.k8s.io", "apiservices"), 22);
  t.is(await count("networking.k8s.io", "ipaddresses"), 1);
  const service = await plane.find("", "services", "default", "kubernetes");
  t.is(stringIn(service?.spec, "clusterIP"), "10.0.0.1");
  t.deepEqual(service?.metadata.labels, { component: "apiserver", provider: "kubernetes" });
});

test("a default binding of another role is replaced, and the aggregation of roles restored", async (t) => {
  const plane = await controlPlane(t);
  const group = "rbac.authorization.k8s.io";
  const create = (kind: string, metadata: KubernetesObject["metadata"], more: object) =>
    plane.create(group, `${kind.toLowerCase()}s`, { apiVersion: `${group}/v1`, kind, metadata, ...more });
  const ofAdmins = {
    roleRef: { apiGroup: group, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup: group, kind: "Group", name: "admins" }],
  };
  const annotations = { "rbac.authorization.kubernetes.io/autoupdate": "false" };
  await create("ClusterRoleBinding", { name: "system:basic-user" }, ofAdmins);
  await create("ClusterRoleBinding", { name: "system:discovery", annotations }, ofAdmins);
  await create("ClusterRoleBinding", { name: "system:monitoring", finalizers: ["a.example/b"] }, ofAdmins);
  const own = { matchLabels: { own: "true" } };
  await create("ClusterRole", { name: "view" }, {});
  await create("ClusterRole", { name: "edit" }, { aggregationRule: { clusterRoleSelectors: [own] } });
  await create("ClusterRole", { name: "system:node" }, { aggregationRule: { clusterRoleSelectors: [own] } });
  await start(t, plane).bootstrapped();

  const binding = (name: string) => plane.find(group, "clusterrolebindings", "", name);
  const replaced = await binding("system:basic-user");
  t.is(stringIn(replaced?.["roleRef"], "name"), "system:basic-user");
  t.deepEqual(replaced?.["subjects"], [{ apiGroup: group, kind: "Group", name: "system:authenticated" }]);
  for (const kept of ["system:discovery", "system:monitoring"])
    t.deepEqual((await binding(kept))?.["subjects"], ofAdmins.subjects, kept);
  const ruleOf = async (name: string) =>
    (await plane.find(group, "clusterroles", "", name))!["aggregationRule"];
  const selectorOf = (name: string) => ({ matchLabels: { [`${group}/aggregate-to-${name}`]: "true" } });
  t.deepEqual(await ruleOf("view"), { clusterRoleSelectors: [selectorOf("view")] });
  t.deepEqual(await ruleOf("edit"), { clusterRoleSelectors: [own, selectorOf("edit")] });
  t.is(await ruleOf("system:node"), undefined);
});

test("the default ServiceCIDR gains the flag's second family; any other change is logged", async (t) => {
  const plane = await controlPlane(t);
  const warnings: string[] = [];
  const startWith = async (serviceRanges: string) => {
    const bootstrap = new Bootstrap(
      { ...plane, log: (level, message) => void (level === "warn" && warnings.push(message)) },
      {
        authentication: { clientAuthority: AUTHORITY },
        serviceRanges,
        serviceAddress: "10.0.0.1",
        securePort: 6443,
      },
    );
    bootstrap.start();
    await bootstrap.settled();
    await bootstrap.stop();
    return (await plane.find("networking.k8s.io", "servicecidrs", "", "kubernetes"))?.spec?.cidrs;
  };
  t.deepEqual(await startWith("10.0.0.1/24"), ["10.0.0.0/24"], "in canonical form");
  t.deepEqual(await startWith("10.0.0.0/24,FD00:0::/112"), ["10.0.0.0/24", "fd00::/112"]);
  t.deepEqual(warnings, []);
  t.deepEqual(await startWith("10.0.0.0/16"), ["10.0.0.0/24", "fd00::/112"]);
  t.regex(warnings.join(), /^--service-cluster-ip-range differs/);
});

test("APIServices are those of the versions that are served", async (t) => {
  const schema = builtinSchema({
    isEnabled: (group, _version, byDefault) => byDefault || group === "certificates.k8s.io",
    isHidden: ({ group }) => group === "batch",
  });
  const plane = { ...(await controlPlane(t)), schema };
  const former = {
    kind: "APIService",
    apiVersion: "apiregistration.k8s.io/v1",
    metadata: { name: "v1.batch", labels: { "kube-aggregator.kubernetes.io/automanaged": "onstart" } },
    spec: { group: "batch", version: "v1", groupPriorityMinimum: 17_400, versionPriority: 15 },
  };
  const services = plane.store("apiregistration.k8s.io", "apiservices");
  await services.create(former, serverContext(plane.clock, ""));
  await start(t, plane).bootstrapped();
  const { items } = await services.list({ namespace: "" });
  const names = items.map(({ name }) => name);
  t.true(names.includes("v1beta1.certificates.k8s.io") && names.includes("v1.apps"));
  t.false(names.includes("v1.batch"));
});

test("a member that does not lead binds its kubelet client before it is ready", async (t) => {
  const plane = await controlPlane(t);
  await start(t, plane).bootstrapped();
  const find = () =>
    plane.find("rbac.authorization.k8s.io", "clusterrolebindings", "", "quorate:kubelet-clients");
  t.is(await find(), undefined);
  const follower = startControllers({
    ...plane,
    leadership: { isLeader: false, onChange: () => () => {} },
    bootstrap: {
      authentication: { clientAuthority: AUTHORITY },
      serviceRanges: "10.0.0.0/24",
      serviceAddress: "10.0.0.1",
      securePort: 6443,
    },
    rootCertificate: AUTHORITY,
    kubeletClientGroup: "members",
    namespaceSettleMs: 0,
  });
  t.teardown(() => follower.stop());
  await follower.bootstrapped();
  t.like(await find(), {
    subjects: [{ kind: "Group", name: "members" }],
    roleRef: { name: "system:kubelet-api-admin" },
  });
});

test("a start removes the live page's expired and former accounts, and nothing else", async (t) => {
  const plane = await controlPlane(t);
  const bindings = plane.store("rbac.authorization.k8s.io", "clusterrolebindings");
  const accounts = plane.store("", "serviceaccounts");
  const add = async (name: string, role: string, expires?: string) => {
    const namespace = "kube-system";
    const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } };
    await accounts.create(account, serverContext(plane.clock, namespace));
    const binding = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name, ...(expires && { annotations: { "quorate.io/expires": expires } }) },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: role },
      subjects: [{ kind: "ServiceAccount", name, namespace }],
    };
    await bindings.create(binding, serverContext(plane.clock, ""));
  };
  await add("quorate-ui-cluster-admin", "cluster-admin");
  await add("quorate-ui-edit", "edit", "1970-01-01T00:00:00Z");
  await add("quorate-ui-view", "view", "2999-01-01T00:00:00Z");
  await add("quorate-ui-of-ours", "cluster-admin");
  await start(t, plane).bootstrapped();
  for (const store of [bindings, accounts]) {
    const names = (await store.list({ namespace: "" })).items.map(({ name }) => name);
    t.deepEqual(
      names.filter((name) => name.startsWith("quorate-ui-")),
      ["quorate-ui-of-ours", "quorate-ui-view"],
    );
  }
});
