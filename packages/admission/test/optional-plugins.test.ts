import { readFile } from "node:fs/promises";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import type { ExecutionContext } from "ava";
import { checkPluginConfiguration } from "../src/admission-settings.ts";
import { NOT_SIMULATED } from "../src/plugins/not-simulated.ts";
import type { AdmissionFixture } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

function pod(spec: object = {}, metadata: object = {}): KubernetesObject {
  return {
    kind: "Pod",
    apiVersion: "v1",
    metadata: { name: "p", ...metadata },
    spec: { containers: [{ name: "c", image: "i" }], ...spec },
  } as unknown as KubernetesObject;
}

function namespaced(name: string, annotations: Record<string, string>): KubernetesObject {
  return { kind: "Namespace", apiVersion: "v1", metadata: { name, annotations } };
}

/** A test of one plugin that is off by default. */
function testPlugin(
  name: string,
  what: string,
  body: (t: ExecutionContext, fixture: AdmissionFixture) => Promise<void>,
  configuration?: JsonObject,
): void {
  const options = { enabled: [name], ...(configuration && { configurations: { [name]: configuration } }) };
  const prepared = async (t: ExecutionContext, fixture: AdmissionFixture): Promise<void> => {
    await fixture.add({ kind: "ServiceAccount", apiVersion: "v1", metadata: { name: "default" } });
    await body(t, fixture);
  };
  test(`${name}: ${what}`, withFixture(prepared, options));
}

const messageOf = async (t: ExecutionContext, run: () => Promise<unknown>) =>
  (await rejectionOf(t, run)).message;

testPlugin("AlwaysDeny", "nothing is written", async (t, { admit }) => {
  const told = 'pods "p" is forbidden: admission control is denying all modifications';
  t.is(await messageOf(t, () => admit(pod())), told);
});

testPlugin("NamespaceAutoProvision", "a namespace comes with its first object", async (t, fixture) => {
  await fixture
    .admit(pod({}, { namespace: "new" }), { namespace: "new", dryRun: true })
    .catch(() => undefined);
  t.is((await fixture.stores.store("", "namespaces").list({ namespace: "" })).items.length, 1);
  const account = {
    kind: "ServiceAccount",
    apiVersion: "v1",
    metadata: { name: "default", namespace: "new" },
  };
  await fixture.admit(account, { namespace: "new" });
  const made = (await fixture.stores.store("", "namespaces").get("", "new")).decode();
  t.deepEqual(made.spec, { finalizers: ["kubernetes"] });
  t.is(made.metadata.managedFields?.[0]?.manager, "kube-apiserver");
});

testPlugin("NamespaceExists", "nothing is written where no namespace is", async (t, { admit }) => {
  const more = { operation: "UPDATE", namespace: "gone", oldObject: pod() } as const;
  t.is(await messageOf(t, () => admit(pod(), more)), 'namespaces "gone" not found');
});

testPlugin(
  "LimitPodHardAntiAffinityTopology",
  "pods keep others off a node at most",
  async (t, { admit }) => {
    const apart = (topologyKey: string) => ({
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey }] } },
    });
    await admit(pod(apart("kubernetes.io/hostname")));
    t.regex(
      await messageOf(t, () => admit(pod(apart("zone")))),
      /has TopologyKey zone but only key kubernetes/,
    );
  },
);

testPlugin("AlwaysPullImages", "images are pulled, unless they run already", async (t, { admit }) => {
  const volumes = [{ name: "v", image: { reference: "r", pullPolicy: "Never" } }];
  const { spec } = await admit(pod({ volumes }));
  t.is((spec!.containers as JsonObject[])[0]!.imagePullPolicy, "Always");
  t.is(((spec!.volumes as JsonObject[])[0]!.image as JsonObject).pullPolicy, "Always");
  const old = await admit(pod(), { operation: "UPDATE", oldObject: pod() });
  t.is((old.spec!.containers as JsonObject[])[0]!.imagePullPolicy, undefined);
});

testPlugin("DenyServiceExternalIPs", "a service gets no more addresses", async (t, { admit }) => {
  const service = (...externalIPs: string[]) =>
    ({
      kind: "Service",
      apiVersion: "v1",
      metadata: { name: "s" },
      spec: { externalIPs },
    }) as KubernetesObject;
  const update = { operation: "UPDATE", oldObject: service("1.1.1.1", "2.2.2.2") } as const;
  await admit(service("2.2.2.2"), update);
  const told = 'services "s" is forbidden: Use of external IPs is denied by admission control';
  t.is(await messageOf(t, () => admit(service("3.3.3.3"), update)), told);
  t.is(await messageOf(t, () => admit(service("3.3.3.3"))), told);
});

testPlugin("ExtendedResourceToleration", "who asks for a GPU may use its nodes", async (t, { admit }) => {
  const resources = { requests: { cpu: "1", "example.com/gpu": "1", "b.example.com/x": "2" } };
  const { spec } = await admit(pod({ containers: [{ name: "c", resources }] }));
  const keys = (spec!.tolerations as JsonObject[]).map(({ key }) => key);
  t.deepEqual(keys.slice(-2), ["b.example.com/x", "example.com/gpu"]);
});

testPlugin(
  "PodNodeSelector",
  "pods run where their namespace does",
  async (t, { add, admit }) => {
    const key = "scheduler.alpha.kubernetes.io/node-selector";
    await add(namespaced("own", { [key]: "env=test, zone=a" }));
    const inOwn = (nodeSelector?: object) =>
      admit(pod({ ...(nodeSelector && { nodeSelector }), serviceAccountName: "x" }), { namespace: "own" });
    await add({ kind: "ServiceAccount", apiVersion: "v1", metadata: { name: "x", namespace: "own" } });
    t.deepEqual((await inOwn()).spec!.nodeSelector, { env: "test", zone: "a" });
    t.regex(
      await messageOf(t, () => inOwn({ env: "live" })),
      /conflicts with its namespace node label select/,
    );
    t.regex(await messageOf(t, () => inOwn({ disk: "ssd" })), /conflict with its namespace whitelist/);
    t.deepEqual((await admit(pod())).spec!.nodeSelector, { pool: "all" });
  },
  { podNodeSelectorPluginConfig: { clusterDefaultNodeSelector: "pool=all", own: "env=test,zone=a" } },
);

testPlugin(
  "PodTolerationRestriction",
  "pods tolerate what their namespace lets them",
  async (t, { admit }) => {
    const gpu = { key: "gpu", operator: "Exists" };
    const { spec } = await admit(pod());
    t.true((spec!.tolerations as JsonObject[]).some(({ key }) => key === "gpu"));
    const pressure = "node.kubernetes.io/memory-pressure";
    t.false((spec!.tolerations as JsonObject[]).some(({ key }) => key === pressure));
    const extended = pod({ containers: [{ name: "c", resources: { limits: { "example.com/gpu": "1" } } }] });
    const apart = (await admit(extended)).spec!.tolerations as JsonObject[];
    t.false(
      apart.some(({ key }) => key === pressure),
      "only CPU and memory are worth a guarantee",
    );
    const other = { key: "other", operator: "Exists" };
    const told = await messageOf(t, () => admit(pod({ tolerations: [gpu, other] })));
    t.regex(told, /conflict with its cluster whitelist/);
  },
  {
    kind: "Configuration",
    apiVersion: "podtolerationrestriction.admission.k8s.io/v1alpha1",
    default: [{ key: "gpu", operator: "Exists" }],
    whitelist: ["gpu", "node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].map((key) => ({
      key,
      operator: "Exists",
    })),
  },
);

testPlugin(
  "PodTolerationRestriction",
  "configured tolerations are decoded like those of a pod",
  async (t, { add, admit, warnings }) => {
    let count = 0;
    const tolerationsOf = async (annotation: string, list: unknown, spec?: object) => {
      const namespace = `n${count++}`;
      const key = `scheduler.alpha.kubernetes.io/${annotation}`;
      await add(namespaced(namespace, { [key]: JSON.stringify(list) }));
      await add({ kind: "ServiceAccount", apiVersion: "v1", metadata: { name: "default", namespace } });
      const all = (await admit(pod(spec), { namespace })).spec!.tolerations as JsonObject[];
      return all.filter(({ key }) => key === "a");
    };
    const loose = { Key: "a", operator: "Exists", value: "", tolerationSeconds: null, efect: "NoExecute" };
    t.deepEqual(await tolerationsOf("defaultTolerations", [loose]), [{ key: "a", operator: "Exists" }]);
    t.regex(warnings.join(), /defaultTolerations\[0\]: unknown field "efect"/);
    t.deepEqual(await tolerationsOf("defaultTolerations", null), []);
    const quoted = { key: "a", effect: "NoExecute", tolerationSeconds: "300" };
    const message = await messageOf(t, () => tolerationsOf("defaultTolerations", [quoted]));
    t.regex(message, /defaultTolerations\[0\]\.tolerationSeconds must be an integer/);

    const spec = { tolerations: [{ key: "a", value: "b" }] };
    const allow = (one: object) =>
      tolerationsOf("tolerationsWhitelist", [one, { operator: "Exists", effect: "NoExecute" }], spec);
    t.deepEqual(await allow({ key: "a", value: "b", effect: "" }), spec.tolerations);
    t.regex(await messageOf(t, () => allow({ Key: "z", operator: "Exists" })), /namespace whitelist/);

    const given = {
      kind: "Configuration",
      apiVersion: "podtolerationrestriction.admission.k8s.io/v1alpha1",
      default: [{ key: "a", value: true }],
    };
    t.throws(() => checkPluginConfiguration("PodTolerationRestriction", given), {
      message: /default\[0\]\.value must be a string/,
    });
  },
);

testPlugin(
  "EventRateLimit",
  "each namespace has a bucket of its own",
  async (t, { admit }) => {
    const event = (namespace: string) => {
      const object = { kind: "Event", apiVersion: "v1", metadata: { name: "e", namespace } };
      return admit(object, { namespace, operation: "UPDATE", oldObject: object });
    };
    await Promise.all([event("a"), event("a"), event("b")]);
    const { code, message } = await rejectionOf(t, () => event("a"));
    t.is(code, 429);
    t.is(message, "Too many requests: limit reached on type Namespace for key a");
    await event("b");
  },
  {
    kind: "Configuration",
    apiVersion: "eventratelimit.admission.k8s.io/v1alpha1",
    limits: [{ type: "Namespace", qps: 1, burst: 2 }],
  },
);

testPlugin(
  "ResourceQuota",
  "what is limited needs a quota that speaks of it",
  async (t, { add, admit }) => {
    const scoped = { priorityClassName: "system-node-critical" };
    await add({
      kind: "PriorityClass",
      apiVersion: "scheduling.k8s.io/v1",
      metadata: { name: "x" },
      value: 1,
    });
    await admit(pod());
    const resources = { requests: { "example.com/gpu": "1" }, limits: { "example.com/gpu": "1" } };
    const told = await messageOf(t, () => admit(pod({ containers: [{ name: "c", resources }] })));
    t.is(told, 'pods "p" is forbidden: insufficient quota to consume: requests.example.com/gpu');
    const named = await messageOf(t, () => admit(pod({ ...scoped, priorityClassName: "x" })));
    t.regex(named, /insufficient quota to match these scopes: \[\{PriorityClass In \[x\]\}\]/);
  },
  {
    kind: "ResourceQuotaConfiguration",
    apiVersion: "apiserver.config.k8s.io/v1",
    limitedResources: [
      {
        resource: "pods",
        matchContains: ["example.com/gpu"],
        matchScopes: [{ scopeName: "PriorityClass", operator: "In", values: ["x"] }],
      },
    ],
  },
);

test(
  "pods carry the zone of their node, and grow no further than it can bear",
  withFixture(async (t, { add, admit, schema }) => {
    await add({
      kind: "Node",
      apiVersion: "v1",
      metadata: { name: "n", labels: { "topology.kubernetes.io/zone": "a", other: "b" } },
      status: { allocatable: { cpu: "2", memory: "1Gi" } },
    });
    const binding = {
      kind: "Binding",
      apiVersion: "v1",
      metadata: { name: "p" },
      target: { kind: "Node", name: "n" },
    };
    const bound = await admit(binding as KubernetesObject, {
      resource: schema.findResourceOfKind("", "v1", "Pod")!,
      subresource: "binding",
    });
    t.deepEqual(bound.metadata.labels, { "topology.kubernetes.io/zone": "a" });
    const sized = (cpu: string, more: object = {}) =>
      pod({
        nodeName: "n",
        containers: [{ name: "c", image: "i", resources: { requests: { cpu } } }],
        ...more,
      });
    const resize = (next: KubernetesObject) =>
      admit(next, { operation: "UPDATE", subresource: "resize", oldObject: sized("1") });
    const told = await rejectionOf(t, () => resize(sized("3")));
    t.regex(
      told.message,
      /node didn't have enough allocatable resources: cpu, requested: 3000, allocatable: 2000$/,
    );
    t.deepEqual(told.causes, [{ reason: "NodeCapacity", message: "" }]);
    const whole = await messageOf(t, () => resize(sized("1", { resources: { requests: { cpu: "1" } } })));
    t.regex(
      whole,
      /requires features InPlacePodLevelResourcesVerticalScaling which are not available on node "n"/,
    );
  }),
);

test(
  "where privileged containers are not allowed, pods and their templates are refused",
  withFixture(
    async (t, { admit, add }) => {
      await add({ kind: "ServiceAccount", apiVersion: "v1", metadata: { name: "default" } });
      const spec = { containers: [{ name: "c", image: "i", securityContext: { privileged: true } }] };
      const why = "spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy";
      t.is(await messageOf(t, () => admit(pod(spec))), `Pod "p" is invalid: ${why}`);
      const job = {
        kind: "Job",
        apiVersion: "batch/v1",
        metadata: { name: "j" },
        spec: { template: { spec } },
      };
      t.is(await messageOf(t, () => admit(job)), `Job.batch "j" is invalid: spec.template.${why}`);
      const onHost = {
        containers: [{ name: "c" }],
        securityContext: { windowsOptions: { hostProcess: true } },
      };
      t.regex(await messageOf(t, () => admit(pod(onHost))), /spec: Forbidden: hostProcess containers/);
      await t.notThrowsAsync(admit(pod()));
    },
    { allowsPrivileged: false },
  ),
);

test("docs/nodes.md lists exactly what NotSimulated warns about", async (t) => {
  const page = await readFile(new URL("../../../docs/nodes.md", import.meta.url), "utf8");
  const table = page.split("| object or field | what happens |\n|---|---|\n")[1]!.split("\n\n")[0]!;
  t.deepEqual(
    table.split("\n"),
    NOT_SIMULATED.map(({ subject, effect }) => `| ${subject} | ${effect} |`),
  );
});
