/**
 * Runs controllers only while no kube-controller-manager, which has them too, holds its leader election
 * Lease. Both may run for a moment at a handover, which does no harm: see Controller.
 */
import type { Timer } from "@quorate/base";
import { msUntilLeaseVacant, parseFieldSelector } from "@quorate/object";
import { ObjectInformer, type StoredObject } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { Lease } from "@quorate/schema/api/coordination/v1";
import type { Controller, ControllerContext } from "./controller.ts";
import { LeaderControllers } from "./leader-controllers.ts";

const LEASE = "metadata.namespace=kube-system,metadata.name=kube-controller-manager";
const CONFIRM_RETRY_MS = 1_000;

/** Pauses its controllers until the Lease is released, or is not renewed for twice its duration. */
export class StandbyControllers implements Controller {
  readonly name = "standby-controllers";
  readonly #context: ControllerContext;
  readonly #names: string;
  readonly #controllers: LeaderControllers;
  readonly #leases: ResourceTable;
  readonly #informer: ObjectInformer;
  readonly #turn = { isLeader: false, onChange: (changed: () => void) => this.#subscribe(changed) };
  #changed: (() => void) | undefined;
  /** Set while the Lease is held. */
  #expiry: Timer | undefined;

  constructor(context: ControllerContext, controllers: readonly Controller[]) {
    const { stores, clock, log } = context;
    this.#context = context;
    this.#names = controllers.map(({ name }) => name).join();
    this.#controllers = new LeaderControllers(this.#turn, controllers, (level, ...line) => {
      if (level !== "info") log(level, ...line);
    });
    const store = stores.store("coordination.k8s.io", "leases");
    this.#leases = store.resource;
    this.#informer = new ObjectInformer(
      { store, clock, log, fieldSelector: parseFieldSelector(LEASE), skipsUnreadable: true },
      { seen: (lease, previous) => this.#observe(lease, previous), gone: () => this.#resume() },
    );
  }

  start(): void {
    this.#controllers.start();
    this.#informer.start();
    void this.#informer.untilCaughtUp().then(() => this.#run(this.#expiry === undefined));
  }

  stop(): Promise<void> {
    this.#informer.stop();
    this.#expiry?.cancel();
    this.#expiry = undefined;
    this.#turn.isLeader = false;
    return this.#controllers.stop();
  }

  #subscribe(changed: () => void): () => void {
    this.#changed = changed;
    return () => {
      this.#changed = undefined;
    };
  }

  #observe(lease: StoredObject, previous: StoredObject | undefined): void {
    const { clock, log } = this.#context;
    const spec = specOf(lease);
    const isRenewed = previous !== undefined && specOf(previous).renewTime !== spec.renewTime;
    const pauseMs = msUntilLeaseVacant(spec, isRenewed, clock.wallMs());
    if (pauseMs > 0) {
      if (this.#expiry) this.#expiry.cancel();
      else log("info", "kube-controller-manager holds its Lease: pausing", { controllers: this.#names });
      this.#expiry = clock.setTimer(pauseMs, () => void this.#confirmExpiry());
      this.#run(false);
    } else this.#resume();
  }

  /** A cache that is cut off from the store of Leases sees no renewals either. */
  async #confirmExpiry(): Promise<void> {
    const { stores, clock } = this.#context;
    const expiry = this.#expiry;
    const isCurrent = await stores.latest(this.#leases).then(
      () => true,
      () => false,
    );
    this.#informer.pull();
    if (this.#expiry !== expiry) return;
    if (isCurrent) this.#resume();
    else this.#expiry = clock.setTimer(CONFIRM_RETRY_MS, () => void this.#confirmExpiry());
  }

  #resume(): void {
    if (!this.#expiry) return;
    this.#expiry.cancel();
    this.#expiry = undefined;
    const fields = { controllers: this.#names };
    this.#context.log("info", "kube-controller-manager no longer holds its Lease: resuming", fields);
    this.#run(true);
  }

  #run(shouldRun: boolean): void {
    if (!this.#changed || this.#turn.isLeader === shouldRun) return;
    this.#turn.isLeader = shouldRun;
    this.#changed();
  }
}

function specOf(lease: StoredObject): NonNullable<Lease["spec"]> {
  return (lease.decode() as Lease).spec ?? {};
}
