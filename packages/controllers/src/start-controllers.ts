/**
 * Starts the controllers of one member: those for its own leases and endpoints always, the cluster-wide ones
 * only while it is the leader.
 */

import { sleepOn } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";
import { ApiServiceStatus } from "./api-services/api-service-status.ts";
import { CrdRegistration } from "./api-services/crd-registration.ts";
import { Bootstrap, type BootstrapOptions } from "./bootstrap/bootstrap.ts";
import { kubeletClientBinding } from "./bootstrap/kubelet-client-binding.ts";
import { KUBERNETES_SERVICE } from "./bootstrap/kubernetes-service.ts";
import type { Controller, ControllerContext } from "./controller.ts";
import { type ControllerName, type ControllerSelection, selectControllers } from "./controller-selection.ts";
import { CrdController } from "./crd/crd-controller.ts";
import { FlowSchemaStatus } from "./flow/flow-schema-status.ts";
import { GarbageCollector } from "./garbage/garbage-collector.ts";
import { IdentityLease, type IdentityLeaseOptions, identityLeaseSweep } from "./identity/identity-lease.ts";
import { LeaderControllers } from "./leader-controllers.ts";
import type { Leadership } from "./leadership.ts";
import { defaultServiceAccount } from "./namespace/default-service-account.ts";
import { NamespaceDeletion, type SettleMs } from "./namespace/namespace-deletion.ts";
import { rootCertificate } from "./namespace/root-ca-publisher.ts";
import { PolicyStatus } from "./policies/policy-status.ts";
import {
  attributesClassProtection,
  claimProtection,
  volumeProtection,
} from "./protection/storage-protection.ts";
import { QuotaStatus } from "./quota/quota-status.ts";
import type { RemoteServers } from "./remote-servers.ts";
import { RoleAggregation } from "./roles/role-aggregation.ts";
import { ServiceEndpoints, type ServiceEndpointsOptions } from "./service/service-endpoints.ts";
import { SecretTokens, type SecretTokensOptions } from "./service-accounts/secret-tokens.ts";
import { StandbyControllers } from "./standby-controllers.ts";
import { findObject } from "./write-as-server.ts";

/** The controllers' dependencies, and which of them are enabled. */
export interface ControllersOptions extends ControllerContext {
  readonly leadership: Leadership;
  readonly bootstrap: BootstrapOptions;
  /** The PEM CA bundle of the serving certificates, published to every namespace. */
  readonly rootCertificate: string;
  /** See RootCa. */
  readonly isRootCaGuessed?: boolean | undefined;
  /** Issues the tokens for service account token Secrets; absent: they are not filled. */
  readonly signSecretToken?: SecretTokensOptions["sign"];
  /** The group of the generated kubelet client certificate; absent: the operator grants the permissions. */
  readonly kubeletClientGroup?: string;
  /** Absent: no identity lease. */
  readonly identity?: IdentityLeaseOptions;
  /** Absent: the `kubernetes` service has no endpoints of this member (it is bound to loopback). */
  readonly endpoints?: ServiceEndpointsOptions;
  /** Absent: as `--controllers=*`. */
  readonly selection?: ControllerSelection;
  /**
   * The stores that a controller of --controllers writes to: in Kubernetes these controllers are API clients,
   * whose writes pass admission. Absent: the common stores.
   */
  readonly storesOf?: (controller: ControllerName) => ObjectStores;
  /** The aggregated API servers; absent: they are neither probed nor cleaned up. */
  readonly remote?: RemoteServers;
  readonly namespaceSettleMs: SettleMs;
}

/** The controllers of one member. */
export interface RunningControllers {
  /**
   * Resolves once the system namespaces and all bootstrap objects exist, also in this member's watch cache.
   */
  bootstrapped(): Promise<void>;
  /** Publishes another CA bundle from now on. */
  renewRootCertificate(bundle: string): void;
  /** Resolves once no controller writes any more and this member's leases and endpoints are removed. */
  stop(): Promise<void>;
}

const BOOTSTRAP_POLL_MS = 20;
/**
 * They are started anew when the CA bundle changes. Beside a kube-controller-manager they only fill in what
 * it leaves out (see RootCaOwnership): without a signing key, it issues no tokens.
 */
const CA_PUBLISHERS: readonly ControllerName[] = [
  "serviceaccount-token-controller",
  "root-ca-certificate-publisher-controller",
];

function loopNamed(name: ControllerName, given: ControllersOptions): Controller {
  const options = given.storesOf ? { ...given, stores: given.storesOf(name) } : given;
  switch (name) {
    case "namespace-controller":
      return new NamespaceDeletion(options, { settleMs: options.namespaceSettleMs, remote: options.remote });
    case "garbage-collector-controller":
      return new GarbageCollector(options);
    case "serviceaccount-controller":
      return defaultServiceAccount(options);
    case "serviceaccount-token-controller":
      return new SecretTokens(options, {
        rootCertificate: options.rootCertificate,
        isRootCaGuessed: options.isRootCaGuessed,
        sign: options.signSecretToken!,
      });
    case "root-ca-certificate-publisher-controller":
      return rootCertificate(options, options.rootCertificate, options.isRootCaGuessed);
    case "clusterrole-aggregation-controller":
      return new RoleAggregation(options);
    case "persistentvolumeclaim-protection-controller":
      return claimProtection(options);
    case "persistentvolume-protection-controller":
      return volumeProtection(options);
    case "volumeattributesclass-protection-controller":
      return attributesClassProtection(options);
    case "validatingadmissionpolicy-status-controller":
      return new PolicyStatus(options);
    case "resourcequota-controller":
      return new QuotaStatus(options);
  }
}

/** Starts them; the stores must be ready. */
export function startControllers(options: ControllersOptions): RunningControllers {
  const { leadership, log, stores, clock, identity, endpoints } = options;
  const selection = options.selection ?? selectControllers(["*"]);
  const enabled = new Set(selection.enabled);
  if (!options.signSecretToken) enabled.delete("serviceaccount-token-controller");
  const others = [...enabled].filter((name) => !CA_PUBLISHERS.includes(name));
  const standby = others.filter((name) => !selection.named.has(name)).map((name) => loopNamed(name, options));
  const leaderControllers = new LeaderControllers(
    leadership,
    [
      new Bootstrap(options, options.bootstrap),
      identityLeaseSweep(options),
      new CrdController(options),
      new FlowSchemaStatus(options),
      new CrdRegistration(options),
      ...(options.remote ? [new ApiServiceStatus(options, options.remote)] : []),
      ...others.filter((name) => selection.named.has(name)).map((name) => loopNamed(name, options)),
      ...(standby.length > 0 ? [new StandbyControllers(options, standby)] : []),
    ],
    log,
  );
  const startPublishers = (bundle: string): LeaderControllers => {
    const names = CA_PUBLISHERS.filter((name) => enabled.has(name));
    const controllers = names.map((name) => loopNamed(name, { ...options, rootCertificate: bundle }));
    const started = new LeaderControllers(leadership, controllers, (level, ...line) => {
      if (level !== "info") log(level, ...line);
    });
    started.start();
    return started;
  };
  const ownControllers: Controller[] = [
    ...(identity ? [new IdentityLease(options, identity)] : []),
    ...(endpoints ? [new ServiceEndpoints(options, endpoints)] : []),
  ];
  const binding = options.kubeletClientGroup
    ? kubeletClientBinding(options, options.kubeletClientGroup)
    : undefined;
  leaderControllers.start();
  let published = options.rootCertificate;
  let publishers = Promise.resolve(startPublishers(published));
  binding?.start();
  let isStopped = false;
  const untilBootstrapped = async (): Promise<void> => {
    const services = stores.store("", "services");
    const { namespace, name } = KUBERNETES_SERVICE;
    while (!isStopped && !(await findObject(services, namespace, name, true))) {
      await sleepOn(clock, BOOTSTRAP_POLL_MS);
    }
    // Kubelets cache a denial, so the binding is created before this member is ready.
    await binding?.settled();
  };
  // A member's own objects live in system namespaces.
  const bootstrapped = untilBootstrapped().then(() => {
    if (!isStopped) for (const one of ownControllers) one.start();
  });
  return {
    bootstrapped: () => bootstrapped,
    renewRootCertificate: (bundle) => {
      if (isStopped || bundle === published) return;
      published = bundle;
      publishers = publishers.then((old) => old.stop()).then(() => startPublishers(bundle));
    },
    stop: async () => {
      isStopped = true;
      await bootstrapped;
      await Promise.all([
        leaderControllers.stop(),
        publishers.then((running) => running.stop()),
        binding?.stop(),
        ...ownControllers.map((one) => one.stop()),
      ]);
    },
  };
}
