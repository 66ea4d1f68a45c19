/** Scenarios in which two long lists meet: managedFields, escalation, admission, warnings, subresources. */
import { CORE, dryRun, mapOf, NAMESPACE, type Plan, patch, post, type Scenario, times } from "./scenario.ts";

const MAPS = `${CORE}/configmaps`;
const PODS = `${CORE}/pods`;
const RBAC = `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}`;
const DEPLOYMENTS = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments`;

type Plans = Record<string, (items: number, name: string) => Plan>;

const configMap = (name: string, data: object, metadata = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, ...metadata },
  data,
});
const containers = (n: number, more: (index: number) => object = () => ({})) =>
  times(n, (i) => ({ name: `c${i}`, image: "i", ...more(i) }));
const pod = (name: string, spec: object = {}) => ({
  metadata: { name },
  spec: { containers: containers(1), ...spec },
});
const manager = (i: number, operation: string, fieldsV1: object, apiVersion = "v1") => ({
  manager: `m${i}`,
  operation,
  apiVersion,
  fieldsType: "FieldsV1",
  fieldsV1,
});
const managers = (n: number, operation: string) =>
  times(n, (i) => manager(i, operation, { "f:data": { ".": {}, [`f:k${i}`]: {} } }));
const withManagers = (n: number, name: string) => [
  post(
    MAPS,
    configMap(
      name,
      mapOf(n, () => "a"),
    ),
  ),
  patch("merge", `${MAPS}/${name}`, { metadata: { managedFields: managers(n, "Apply") } }),
];
const apply = (name: string, data: object, query = "fieldManager=m0") =>
  patch("apply", `${MAPS}/${name}?${query}`, configMap(name, data));

const MANAGED_FIELDS: Plans = {
  "updaters are joined": (n, name) => ({
    call: dryRun(post(MAPS, configMap(name, { a: "a" }, { managedFields: managers(n, "Update") }))),
  }),
  "one key in many spellings": (n, name) => {
    const keys = Object.fromEntries(times(n, (i) => [`k:{"a":${i},"a":0}`, { [`f:k${i}`]: {} }]));
    return { call: dryRun(post(MAPS, configMap(name, {}, { managedFields: [manager(0, "Update", keys)] }))) };
  },
  "appliers lose their fields": (n, name) => ({
    setUp: withManagers(n, name),
    call: dryRun(patch("merge", `${MAPS}/${name}`, { data: mapOf(n, () => "b") })),
  }),
  "apply conflicts with many": (n, name) => ({
    setUp: withManagers(n, name),
    call: dryRun(
      apply(
        name,
        mapOf(n, () => "b"),
      ),
    ),
  }),
  "apply prunes beside many": (n, name) => ({ setUp: withManagers(n, name), call: dryRun(apply(name, {})) }),
  "apply replaces all keys": (n, name) => ({
    setUp: [
      post(MAPS, configMap(name, {})),
      apply(
        name,
        mapOf(n, () => "a"),
      ),
    ],
    call: dryRun(
      apply(
        name,
        mapOf(n, () => "a", "j"),
      ),
    ),
  }),
  "apply as kubectl": (n, name) => ({
    setUp: [
      post(
        MAPS,
        configMap(
          name,
          mapOf(n, () => "a"),
        ),
      ),
    ],
    call: dryRun(
      apply(
        name,
        mapOf(n, () => "b"),
        "fieldManager=kubectl",
      ),
    ),
  }),
  "scale with many owners": (n, name) => {
    const template = { metadata: { labels: { a: "b" } }, spec: pod("").spec };
    const managedFields = times(n, (i) => manager(i, "Apply", { "f:spec": { "f:replicas": {} } }, "apps/v1"));
    const spec = { replicas: 0, selector: { matchLabels: { a: "b" } }, template };
    return {
      setUp: [
        post(DEPLOYMENTS, { metadata: { name }, spec }),
        patch("merge", `${DEPLOYMENTS}/${name}`, { metadata: { managedFields } }),
      ],
      call: dryRun(patch("merge", `${DEPLOYMENTS}/${name}/scale`, { spec: { replicas: 0 } })),
    };
  },
};

const rule = (resources: string[], resourceNames: string[] = []) => ({
  verbs: ["get"],
  apiGroups: [""],
  resources,
  resourceNames,
});
const names = (n: number, prefix = "a") => times(n, (i) => `${prefix}${i}`);

/** `bench-user`, who holds `held`, creates a role with `wanted`. */
function grant(name: string, held: object[], wanted: object[]): Plan {
  const roleRef = { kind: "Role", name };
  const rules = [
    ...held,
    { verbs: ["create"], apiGroups: ["rbac.authorization.k8s.io"], resources: ["roles"] },
  ];
  return {
    setUp: [
      post(`${RBAC}/roles`, { metadata: { name }, rules }),
      post(`${RBAC}/rolebindings`, {
        metadata: { name },
        roleRef,
        subjects: [{ kind: "User", name: "bench-user" }],
      }),
    ],
    call: { ...dryRun(post(`${RBAC}/roles`, { metadata: { name: "new" }, rules: wanted })), asUser: true },
  };
}

const ESCALATION: Plans = {
  "rules held": (n, name) =>
    grant(
      name,
      names(n).map((one) => rule([one])),
      names(n).map((one) => rule([one])),
    ),
  "rules not held": (n, name) =>
    grant(
      name,
      names(n).map((one) => rule([one])),
      names(n, "b").map((one) => rule([one])),
    ),
  "names held": (n, name) => grant(name, [rule(["a"], names(n))], [rule(["a"], names(n))]),
  "names not held": (n, name) => grant(name, [rule(["a"], names(n))], [rule(["a"], names(n, "b"))]),
};

const tolerations = (n: number, prefix = "a") =>
  names(n, prefix).map((value) => ({ key: "a", operator: "Equal", value }));
const newPod = (spec: object): Plan => ({ call: dryRun(post(PODS, pod("new", spec))) });
const asks = (resource: string) => ({ resources: { limits: { [resource]: "1" } } });

const ADMISSION: Plans = {
  "RuntimeClass tolerations": (n, name) => ({
    setUp: [
      post("/apis/node.k8s.io/v1/runtimeclasses", {
        metadata: { name },
        handler: "a",
        scheduling: { tolerations: tolerations(n) },
      }),
    ],
    ...newPod({ runtimeClassName: name, tolerations: tolerations(n, "b") }),
  }),
  "extended resources": (n) => newPod({ containers: containers(n, (i) => asks(`a.io/r${i}`)) }),
  sidecars: (n) =>
    newPod({
      ...asks("cpu"),
      initContainers: containers(n, (i) => ({
        name: `s${i}`,
        restartPolicy: "Always",
        ...asks(`a.io/r${i}`),
      })),
    }),
  LimitRange: (n, name) => ({
    setUp: [
      post(`${CORE}/limitranges`, {
        metadata: { name },
        spec: { limits: [{ type: "Container", max: { cpu: "1" } }] },
      }),
    ],
    ...newPod({ containers: containers(n) }),
  }),
  ResourceQuota: (n, name) => {
    const hard = mapOf(n, () => "1", "requests.a.io/r");
    return {
      setUp: [post(`${CORE}/resourcequotas`, { metadata: { name }, spec: { hard } })],
      ...newPod({
        containers: containers(1, () => ({ resources: { limits: mapOf(n, () => "2", "a.io/r") } })),
      }),
    };
  },
  PodSecurity: (n, name) => {
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    const spec = { serviceAccountName: "a", containers: containers(n) };
    return {
      setUp: [
        post("/api/v1/namespaces", { metadata: { name, labels } }),
        post(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "a" } }),
      ],
      call: dryRun(post(`/api/v1/namespaces/${name}/pods`, pod("new", spec))),
    };
  },
  "mounts of volumes": (n) => {
    const volumeMounts = names(n).map((name) => ({ name, mountPath: `/${name}` }));
    const volumeDevices = names(n, "b").map((name) => ({ name, devicePath: `/${name}` }));
    return newPod({
      volumes: [...names(n), ...names(n, "b")].map((name) => ({ name })),
      containers: containers(1, () => ({ volumeMounts, volumeDevices })),
    });
  },
  "unknown claims": (n) =>
    newPod({
      resourceClaims: names(n).map((name) => ({ name, resourceClaimName: "a" })),
      containers: containers(1, () => ({ resources: { claims: names(n, "b").map((name) => ({ name })) } })),
    }),
  "controlling owners": (n, name) => {
    const ownerReferences = names(n).map((uid) => ({
      apiVersion: "v1",
      kind: "A",
      name: uid,
      uid,
      controller: true,
    }));
    return { call: dryRun(post(MAPS, configMap(name, {}, { ownerReferences }))) };
  },
};

const tlsSecret = (text: string): Plan => {
  const data = { "tls.crt": Buffer.from(text).toString("base64"), "tls.key": "" };
  return {
    call: dryRun(post(`${CORE}/secrets`, { metadata: { name: "new" }, type: "kubernetes.io/tls", data })),
  };
};

const WARNINGS: Plans = {
  "equal ports": (n) =>
    newPod({ containers: containers(1, () => ({ ports: times(n, () => ({ containerPort: 80 })) })) }),
  "unknown fields": (n) => newPod(mapOf(n, () => 0)),
  "PEM blocks without an end": (n) => tlsSecret("-----BEGIN A-----\n".repeat(n)),
};

const SUBRESOURCES: Plans = {
  resize: (n, name) => ({
    setUp: [
      post(
        PODS,
        pod(name, { automountServiceAccountToken: false, containers: containers(n, () => asks("cpu")) }),
      ),
    ],
    call: dryRun(
      patch("strategic", `${PODS}/${name}/resize`, {
        spec: { containers: containers(n, () => ({ resources: { limits: { cpu: "2" } } })) },
      }),
    ),
  }),
  binding: (n, name) => ({
    setUp: [post(PODS, pod(name))],
    call: dryRun(
      post(`${PODS}/${name}/binding`, {
        metadata: { name, labels: mapOf(n, () => "a") },
        target: { name: "a" },
      }),
    ),
  }),
  eviction: (n, name) => ({
    setUp: [post(PODS, pod(name, { tolerations: tolerations(n) }))],
    call: dryRun(post(`${PODS}/${name}/eviction`, { metadata: { name } })),
  }),
  token: (n) => ({ call: post(`${CORE}/serviceaccounts/default/token`, { spec: { audiences: names(n) } }) }),
  finalize: (n) => ({
    call: dryRun({
      method: "PUT",
      path: `/api/v1/namespaces/${NAMESPACE}/finalize`,
      body: { metadata: { name: NAMESPACE }, spec: { finalizers: names(n, "a.io/a") } },
    }),
  }),
};

/** Named `<topic> <case>`. */
export function* objectScenarios(): Iterable<Scenario> {
  const topics = {
    managedFields: MANAGED_FIELDS,
    escalation: ESCALATION,
    admission: ADMISSION,
    warnings: WARNINGS,
    subresource: SUBRESOURCES,
  };
  for (const [topic, plans] of Object.entries(topics)) {
    for (const [name, plan] of Object.entries(plans)) yield { name: `${topic} ${name}`, plan };
  }
}
