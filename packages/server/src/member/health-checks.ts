/**
 * The checks of `/healthz` and `/readyz`, named like kube-apiserver's equivalents. Its post-start hooks that
 * create bootstrap objects pass once those objects exist.
 *
 * Deviation: `/livez` runs none of them. A restart does not help a member without a quorum.
 */
import type { HealthCheck } from "@quorate/apiserver";
import type { Kv } from "@quorate/mvcc";
import type { ObjectKv, ObjectStores } from "@quorate/registry";

/** The lifecycle state of the API server, set by its owner. */
export interface ApiServerState {
  /** The bootstrap objects exist. */
  isBootstrapped: boolean;
  /** It is about to stop. */
  isStopping: boolean;
}

const STORE_CHECK_MS = 2_000;

/** kube-apiserver's post-start hooks that the bootstrap replaces, in its order. */
const BOOTSTRAP_HOOKS = [
  "start-system-namespaces-controller",
  "start-cluster-authentication-info-controller",
  "start-legacy-token-tracking-controller",
  "rbac/bootstrap-roles",
  "scheduling/bootstrap-system-priority-classes",
  "priority-and-fairness-config-producer",
  "bootstrap-controller",
  "start-kubernetes-service-cidr-controller",
  "kube-apiserver-autoregistration",
];

/** The checks of a member on these stores; `others` are those of optional features. */
export function healthChecks(
  { kv, overrides = [] }: { readonly kv: Kv; readonly overrides?: readonly ObjectKv[] | undefined },
  stores: ObjectStores,
  state: ApiServerState,
  others: readonly Pick<HealthCheck, "name" | "check">[] = [],
): HealthCheck[] {
  const responds = (store: Kv) => async () => {
    await store.barrier({ timeoutMs: STORE_CHECK_MS });
  };
  const cachesLoaded = () => stores.ready();
  const bootstrapDone = () => {
    if (!state.isBootstrapped) throw new Error("not finished");
  };
  return [
    { name: "etcd", kinds: ["healthz", "readyz"], check: responds(kv) },
    { name: "etcd-readiness", kinds: ["readyz"], check: responds(kv) },
    ...overrides.flatMap((store, index): HealthCheck[] => [
      { name: `etcd-override-${index}`, kinds: ["healthz", "readyz"], check: responds(store.kv) },
      { name: `etcd-override-readiness-${index}`, kinds: ["readyz"], check: responds(store.kv) },
    ]),
    { name: "informer-sync", kinds: ["readyz"], check: cachesLoaded },
    { name: "poststarthook/storage-readiness", kinds: ["healthz", "readyz"], check: cachesLoaded },
    ...BOOTSTRAP_HOOKS.map(
      (name): HealthCheck => ({
        name: `poststarthook/${name}`,
        kinds: ["healthz", "readyz"],
        check: bootstrapDone,
      }),
    ),
    ...others.map(({ name, check }): HealthCheck => ({ name, kinds: ["healthz", "readyz"], check })),
    { name: "autoregister-completion", kinds: ["healthz", "readyz"], check: bootstrapDone },
    {
      name: "shutdown",
      kinds: ["readyz"],
      check: () => {
        if (state.isStopping) throw new Error("process is shutting down");
      },
    },
  ];
}
