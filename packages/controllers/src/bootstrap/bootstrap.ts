/**
 * Cluster bootstrap: creates the system namespaces, kube-apiserver's bootstrap objects, and last the
 * `kubernetes` Service, whose presence signals completion to the other members. Reconciled every minute, so
 * that deleted objects are recreated. Deviation: kube-apiserver reconciles RBAC only at its start.
 */
import { formatTime, type KubernetesObject, stringsIn } from "@quorate/object";
import type { ResourceStore } from "@quorate/registry";
import type { ControllerContext } from "../controller.ts";
import { removeFormerFlows } from "../flow/remove-former-flows.ts";
import { Periodic } from "../periodic.ts";
import { changeObject, createIfAbsent, findObject } from "../write-as-server.ts";
import {
  AUTHENTICATION_INFO,
  type AuthenticationInfo,
  addAuthenticationInfo,
  authenticationInfoObject,
} from "./authentication-info.ts";
import { readBootstrapObjects } from "./bootstrap-data.ts";
import type { BootstrapObject } from "./bootstrap-object.ts";
import { bootstrapStatus } from "./bootstrap-status.ts";
import { kubernetesService } from "./kubernetes-service.ts";
import { removeExpiredPageAccounts } from "./page-accounts.ts";
import { reconcileBootstrap } from "./reconcile-bootstrap.ts";
import { removeUnservedVersions } from "./served-versions.ts";
import { addSecondFamily, serviceRangeObject } from "./service-range.ts";
import { namespaceObject, SYSTEM_NAMESPACES } from "./system-namespaces.ts";

/** The cluster-specific values in the bootstrap objects. */
export interface BootstrapOptions {
  readonly authentication: AuthenticationInfo;
  /** --service-cluster-ip-range. */
  readonly serviceRanges: string;
  /** The cluster IP of the `kubernetes` Service: the first of the range. */
  readonly serviceAddress: string;
  /** The port of the API servers: the Service's target port. */
  readonly securePort: number;
  /** The Service's node port; absent: none. */
  readonly nodePort?: number;
}

const INTERVAL_MS = 60_000;

/** Creates missing objects at start and then every minute, the `kubernetes` Service last. */
export class Bootstrap extends Periodic {
  readonly #context: ControllerContext;
  readonly #options: BootstrapOptions;
  #hasLoggedRanges = false;

  constructor(context: ControllerContext, options: BootstrapOptions) {
    const { clock, log } = context;
    super({ name: "bootstrap-controller", clock, log, intervalMs: INTERVAL_MS, run: () => this.#ensure() });
    this.#context = context;
    this.#options = options;
  }

  async #ensure(): Promise<void> {
    const { schema, stores, clock } = this.#context;
    await Promise.all(SYSTEM_NAMESPACES.map((name) => this.#create("", "namespaces", namespaceObject(name))));
    const objects = await readBootstrapObjects(schema);
    await Promise.all([
      ...objects.map((one) => this.#ensureObject(one)),
      this.#ensureServiceRange(),
      this.#ensureAuthenticationInfo(),
      this.#ensureTokenTracking(),
      removeExpiredPageAccounts(stores, clock),
    ]);
    await this.#removeFormerFlows(objects);
    await removeUnservedVersions(stores, clock, schema);
    await this.#create("", "services", kubernetesService(this.#options));
  }

  #store(group: string, resource: string): ResourceStore {
    return this.#context.stores.store(group, resource);
  }

  async #create(group: string, resource: string, object: KubernetesObject): Promise<void> {
    await createIfAbsent(this.#store(group, resource), this.#context.clock, object);
  }

  async #ensureObject({ resource, object }: BootstrapObject): Promise<void> {
    const store = this.#store(resource.group, resource.resource);
    await reconcileBootstrap(store, this.#context.clock, object);
    if (resource.hasStatus) await this.#ensureStatus(store, object);
  }

  /** Sets the initial status of an object that has none. */
  async #ensureStatus(store: ResourceStore, object: KubernetesObject): Promise<void> {
    const { clock } = this.#context;
    const { name = "" } = object.metadata;
    const status = bootstrapStatus(object, clock.wallMs());
    const found = status && (await findObject(store, "", name, true));
    const change = (current: KubernetesObject) => {
      if (current.status?.["conditions"]) return false;
      current.status = { ...current.status, ...status };
      return true;
    };
    if (!found || !change(found.decode())) return;
    await changeObject(store, clock, { namespace: "", name, subresource: "status", change });
  }

  async #removeFormerFlows(objects: readonly BootstrapObject[]): Promise<void> {
    for (const resource of ["flowschemas", "prioritylevelconfigurations"]) {
      const wanted = objects.filter((one) => one.resource.resource === resource).map(({ object }) => object);
      const store = this.#store("flowcontrol.apiserver.k8s.io", resource);
      await removeFormerFlows(store, this.#context.clock, wanted);
    }
  }

  async #ensureServiceRange(): Promise<void> {
    const object = serviceRangeObject(this.#options.serviceRanges);
    const store = this.#store("networking.k8s.io", "servicecidrs");
    const { clock } = this.#context;
    const { name = "" } = object.metadata;
    await createIfAbsent(store, clock, structuredClone(object));
    const wanted = stringsIn(object.spec, "cidrs");
    const change = (current: KubernetesObject) => addSecondFamily(current, wanted);
    const current = (await findObject(store, "", name, true))?.decode();
    if (current && change(current)) await changeObject(store, clock, { namespace: "", name, change });
    else if (current) this.#logOtherRanges(stringsIn(current.spec, "cidrs").join(), wanted.join());
    await this.#ensureStatus(store, object);
  }

  #logOtherRanges(stored: string, flag: string): void {
    if (stored === flag || this.#hasLoggedRanges) return;
    this.#hasLoggedRanges = true;
    const message = "--service-cluster-ip-range differs from the ServiceCIDR kubernetes, which stays in use";
    const fix = "restore the flag, or delete that ServiceCIDR and the Service default/kubernetes";
    this.#context.log("warn", message, { flag, stored, fix });
  }

  async #ensureAuthenticationInfo(): Promise<void> {
    const { authentication } = this.#options;
    const { clock } = this.#context;
    const store = this.#store("", "configmaps");
    const { namespace, name } = AUTHENTICATION_INFO;
    const found = await findObject(store, namespace, name, true);
    const change = (current: KubernetesObject) => addAuthenticationInfo(current, authentication);
    if (!found) await createIfAbsent(store, clock, authenticationInfoObject(authentication));
    else if (change(found.decode())) await changeObject(store, clock, { namespace, name, change });
  }

  /** Records since when the use of legacy service account tokens is tracked. */
  async #ensureTokenTracking(): Promise<void> {
    const today = formatTime(this.#context.clock.wallMs()).slice(0, 10);
    await this.#create("", "configmaps", {
      kind: "ConfigMap",
      apiVersion: "v1",
      metadata: { name: "kube-apiserver-legacy-service-account-token-tracking", namespace: "kube-system" },
      data: { since: today },
    });
  }
}
