/**
 * API aggregation: maintains the `Available` condition of every APIService. An aggregated API server is
 * available if its Service exists, has a ready endpoint and responds. Services and endpoints are watched, and
 * each server is probed every 30 s, since many failures cause no event.
 */
import { messageOf } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import { hasField, type KubernetesObject, objectIn, stringIn } from "@quorate/object";
import { ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import type { RemoteServers } from "../remote-servers.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { type Availability, LOCAL, setAvailability } from "./availability.ts";
import { checkService, SERVICE_LABEL } from "./check-service.ts";

const CONCURRENCY = 5;
const CHECK_EVERY_MS = 30_000;

/** The APIService availability controller. */
export class ApiServiceStatus implements Controller {
  readonly name = "apiservice-status";
  readonly #context: ControllerContext;
  readonly #apiServices: ResourceStore;
  readonly #remote: Pick<RemoteServers, "probe">;
  /** `namespace/name` of the service after each APIService that has one. */
  readonly #behind = new Map<string, string>();
  #queue: WorkQueue | undefined;
  #followers: readonly ObjectInformer[] = [];

  constructor(context: ControllerContext, remote: Pick<RemoteServers, "probe">) {
    this.#context = context;
    this.#apiServices = context.stores.store("apiregistration.k8s.io", "apiservices");
    this.#remote = remote;
  }

  start(): void {
    const { clock, log, stores } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (name) => this.#sync(name),
      failed: (name, why) => log("debug", "an APIService is unavailable", { name, why }),
      longestPauseMs: CHECK_EVERY_MS,
    });
    this.#queue = queue;
    const follow = (store: ResourceStore, seen: (object: StoredObject) => void): ObjectInformer =>
      new ObjectInformer({ store, clock, log }, { seen, gone: seen });
    this.#followers = [
      new ObjectInformer(
        { store: this.#apiServices, clock, log },
        {
          seen: (object) => this.#learn(object),
          gone: ({ name }) => this.#behind.delete(name),
          restarted: () => this.#behind.clear(),
        },
      ),
      follow(stores.store("", "services"), ({ namespace, name }) => this.#check(namespace, name)),
      follow(stores.store("discovery.k8s.io", "endpointslices"), (slice) => {
        if (this.#behind.size === 0) return;
        this.#check(slice.namespace, slice.decode().metadata.labels?.[SERVICE_LABEL] ?? "");
      }),
    ];
    for (const follower of this.#followers) follower.start();
  }

  async stop(): Promise<void> {
    for (const follower of this.#followers) follower.stop();
    await this.#queue?.stop();
  }

  #learn(object: StoredObject): void {
    const service = objectIn(object.decode().spec, "service");
    const [namespace, name] = [stringIn(service, "namespace"), stringIn(service, "name")];
    if (name === "") this.#behind.delete(object.name);
    else this.#behind.set(object.name, `${namespace}/${name}`);
    this.#queue?.add(object.name);
  }

  #check(namespace: string, name: string): void {
    const changed = `${namespace}/${name}`;
    for (const [apiService, behind] of this.#behind) if (behind === changed) this.#queue?.add(apiService);
  }

  async #sync(name: string): Promise<number | undefined> {
    const { clock } = this.#context;
    const apiService = (await findObject(this.#apiServices, "", name, true))?.decode();
    if (apiService === undefined) return undefined;
    const isLocal = !hasField(apiService.spec, "service");
    const availability = isLocal ? LOCAL : await this.#availabilityOf(apiService);
    if (setAvailability(apiService, availability, clock.wallMs())) {
      await changeObject(this.#apiServices, clock, {
        namespace: "",
        name,
        uid: apiService.metadata.uid!,
        subresource: "status",
        change: (current) => setAvailability(current, availability, clock.wallMs()),
      });
    }
    // Retried sooner than an available one.
    if (availability.reason === "FailedDiscoveryCheck") throw new Error(availability.message);
    return isLocal ? undefined : CHECK_EVERY_MS;
  }

  async #availabilityOf(apiService: KubernetesObject): Promise<Availability> {
    const missing = await checkService(this.#context.stores, apiService);
    if (missing !== undefined) return missing;
    try {
      await this.#remote.probe(apiService);
      return { status: "True", reason: "Passed", message: "all checks passed" };
    } catch (error) {
      return { status: "False", reason: "FailedDiscoveryCheck", message: messageOf(error) };
    }
  }
}
