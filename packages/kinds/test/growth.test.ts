/** Validation and warnings read each item of a list a few times, however long the list is. */
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { ERRORS_MAX, isObject, type JsonObject, type KubernetesObject, textOf } from "@quorate/object";
import type { StrategyContext, SubresourceName } from "@quorate/schema";
import type { PodSpec } from "@quorate/schema/api/core/v1";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { containerResources } from "../src/core/pod/resource-lists.ts";
import { decoded } from "./support/decoded.ts";

const schema = builtinSchema();
const CONTEXT: StrategyContext = {
  namespace: "ns",
  subresource: "",
  now: "2026-01-01T00:00:00Z",
  userName: "tester",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
};
const CONTAINER = { name: "c", image: "i" };

const kindOf = (kind: string) => schema.kindOf([...schema.resources()].find((one) => one.kind === kind)!);
const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));
const objectOf = (parts: object, metadata: object = {}) =>
  ({
    metadata: { name: "a", namespace: "ns", resourceVersion: "1", ...metadata },
    ...parts,
  }) as KubernetesObject;

/** Makes a list whose items count how often they are read. */
type List = (item: (name: string, index: number) => object) => JsonObject[];

const CASES: Record<string, [kind: string, SubresourceName, (list: List) => object]> = {
  "a pod's tolerations": [
    "Pod",
    "",
    (list) => ({ spec: { tolerations: list((key) => ({ key, operator: "Exists" })) } }),
  ],
  "a pod's spread constraints": [
    "Pod",
    "",
    (list) => ({ spec: { topologySpreadConstraints: list((topologyKey) => ({ topologyKey })) } }),
  ],
  "a container's mounts and devices": [
    "Pod",
    "",
    (list) => ({
      spec: {
        containers: [{ volumeMounts: list((name) => ({ name })), volumeDevices: list((name) => ({ name })) }],
      },
    }),
  ],
  "a pod's ephemeral containers": [
    "Pod",
    "ephemeralcontainers",
    (list) => ({ spec: { ephemeralContainers: list((name) => ({ name })) } }),
  ],
  "a pod's container statuses": [
    "Pod",
    "status",
    (list) => ({
      spec: { containers: list((name) => ({ name })) },
      status: {
        containerStatuses: list((name) => ({
          name,
          state: { terminated: {} },
          allocatedResourcesStatus: [{}],
        })),
      },
    }),
  ],
  "a template's files in one directory": [
    "PodTemplate",
    "",
    (list) => ({
      template: { spec: { volumes: [{ secret: { items: list((key) => ({ key, path: `a/${key}` })) } }] } },
    }),
  ],
  "a node's addresses": [
    "Node",
    "status",
    (list) => ({ status: { addresses: list((address) => ({ address })) } }),
  ],
  "a claim's consumers": [
    "ResourceClaim",
    "status",
    (list) => ({ status: { reservedFor: list((uid) => ({ uid })) } }),
  ],
  "a template's ports with one number": [
    "PodTemplate",
    "",
    (list) => ({
      template: {
        spec: { containers: [{ ports: list((_, i) => ({ containerPort: 80, hostPort: i + 1 })) }] },
      },
    }),
  ],
};

for (const [title, [kind, subresource, make]] of Object.entries(CASES)) {
  test(`an update reads ${title} in linear time`, (t) => {
    const { strategy } = kindOf(kind);
    const [small, large] = [50, 500].map((size) => {
      let reads = 0;
      const get = (target: object, key: string | symbol) => {
        reads++;
        return Reflect.get(target, key);
      };
      const counted = <T>(value: T): T => {
        if (Array.isArray(value)) return value.map((item) => new Proxy(counted(item), { get })) as T;
        if (!isObject(value)) return value;
        return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, counted(inner)])) as T;
      };
      const apiVersion = kind === "ResourceClaim" ? "resource.k8s.io/v1" : "v1";
      const partsOf = (count: number) => {
        const parts = make((item) => times(count, (i) => item(`n${i}`, i) as JsonObject));
        return counted(decoded(objectOf({ apiVersion, kind, ...parts })));
      };
      strategy.validateUpdate(partsOf(size + 1), partsOf(size), { ...CONTEXT, subresource });
      strategy.warnings?.(partsOf(size), undefined, CONTEXT);
      return reads;
    });
    t.true(large! < 15 * small!, `${small} reads, then ${large}`);
  });
}

test("an update with 20,000 wrong labels gets each error once, as many as a response lists", (t) => {
  const labels = Object.fromEntries(times(20_000, (i) => [`k${i}`, `v ${i}`]));
  const errors = kindOf("ConfigMap").strategy.validateUpdate(objectOf({}, { labels }), objectOf({}), CONTEXT);
  t.deepEqual(
    errors.slice(0, ERRORS_MAX + 1).map(({ value }) => value),
    Object.values(labels).slice(0, ERRORS_MAX + 1),
  );
});

test("addresses that an update may keep never hide a new wrong one, however many they are", (t) => {
  const kept = times(ERRORS_MAX + 5, (i) => `010.0.${i >> 8}.${i & 255}`);
  const spec = {
    type: "ClusterIP",
    sessionAffinity: "None",
    externalTrafficPolicy: "Cluster",
    clusterIP: "None",
    clusterIPs: ["None"],
  };
  const serviceOf = (externalIPs: string[]) => objectOf({ spec: { ...spec, externalIPs } });
  const { strategy } = kindOf("Service");
  t.deepEqual(strategy.validateUpdate(serviceOf([kept[0]!]), serviceOf(kept), CONTEXT).map(textOf), []);
  t.not(strategy.validateUpdate(serviceOf([...kept, "new"]), serviceOf(kept), CONTEXT).length, 0);
});

test("ports warn of each earlier one that they get in the way of", (t) => {
  const ports = [
    { hostPort: 1, hostIP: "a" },
    { hostPort: 1, hostIP: "b" },
    { hostPort: 2 },
    { hostPort: 1 },
    {},
    { hostPort: 2 },
  ];
  const pod = objectOf({
    spec: {
      containers: [
        { ...CONTAINER, resources: {}, ports: ports.map((port) => ({ containerPort: 80, ...port })) },
      ],
    },
  });
  const warnings = kindOf("Pod").strategy.warnings!(pod, undefined, CONTEXT);
  t.deepEqual(
    warnings.map((text) => text.replace(/spec\.containers\[0\]\.ports|port definition with /g, "")),
    [
      ...["[3]: dangerously ambiguous [0]", "[3]: dangerously ambiguous [1]"],
      ...times(4, (i) => `[4]: overlapping [${i}]`),
      ...["[5]: duplicate [2]", "[5]: overlapping [4]"],
    ],
  );
});

test("an init container counts beside the sidecars before it", (t) => {
  const asks = (requests: object, more = {}) => ({ resources: { requests }, ...more });
  const sidecar = { restartPolicy: "Always" };
  const spec = {
    containers: [asks({ cpu: "1" })],
    initContainers: [
      asks({ cpu: "2", memory: "3" }, sidecar),
      asks({ cpu: "5" }),
      asks({ cpu: "1" }, sidecar),
    ],
  };
  const requests = containerResources(spec as unknown as PodSpec, "requests");
  t.deepEqual([...requests].map(String), ["cpu,7", "memory,3"]);
});
