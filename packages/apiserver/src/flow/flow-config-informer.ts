/** Syncs the APF configuration with the FlowSchemas and PriorityLevelConfigurations in the watch cache. */
import type { Clock, Log, Timer } from "@quorate/base";
import {
  type FlowControl,
  type FlowSchema,
  type PriorityLevel,
  readFlowSchema,
  readPriorityLevel,
} from "@quorate/flow";
import { IndexInformer, type ObjectStores } from "@quorate/registry";

const GROUP = "flowcontrol.apiserver.k8s.io";
/** Debounces changes, which come in bursts, above all at startup. */
const BURST_MS = 10;

/** Watches from its construction until `stop`. */
export class FlowConfigInformer {
  readonly #control: FlowControl;
  readonly #clock: Clock;
  readonly #schemas = new Map<string, FlowSchema>();
  readonly #levels = new Map<string, PriorityLevel>();
  readonly #informers: readonly IndexInformer[];
  #pending: Timer | undefined;

  constructor(control: FlowControl, stores: ObjectStores, clock: Clock, log: Log) {
    this.#control = control;
    this.#clock = clock;
    this.#informers = [
      new IndexInformer(
        { store: stores.store(GROUP, "flowschemas"), clock, log },
        {
          set: (key, object) => {
            this.#schemas.set(key, readFlowSchema(object.decode()));
            this.#changed();
          },
          remove: (key) => {
            this.#schemas.delete(key);
            this.#changed();
          },
        },
      ),
      new IndexInformer(
        { store: stores.store(GROUP, "prioritylevelconfigurations"), clock, log },
        {
          set: (key, object) => {
            const level = readPriorityLevel(object.decode());
            if (level) this.#levels.set(key, level);
            else this.#levels.delete(key);
            this.#changed();
          },
          remove: (key) => {
            this.#levels.delete(key);
            this.#changed();
          },
        },
      ),
    ];
  }

  /** Resolves once what the cache holds is in effect. */
  async ready(): Promise<void> {
    await Promise.all(this.#informers.map((informer) => informer.untilCaughtUp()));
    if (this.#pending) this.#apply();
  }

  stop(): void {
    this.#pending?.cancel();
    for (const informer of this.#informers) informer.stop();
  }

  #changed(): void {
    this.#pending ??= this.#clock.setTimer(BURST_MS, () => this.#apply());
  }

  #apply(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
    this.#control.configure({ schemas: [...this.#schemas.values()], levels: [...this.#levels.values()] });
  }
}
