/**
 * Definitions of custom resources: gives them their names and conditions, upon which every server serves
 * them, and empties those that are being deleted. Several definitions are worked on at a time; names that
 * were promised and are not yet written count as taken.
 */
import {
  formatTime,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { ObjectFollower, type ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { WorkQueue } from "../work-queue.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { takenNames } from "./accepted-names.ts";
import { CLEANUP, removeInstances } from "./definition-cleanup.ts";
import { bringStatusUpToDate } from "./definition-conditions.ts";

const CONCURRENCY = 8;

/** What is known of a definition without reading it again. */
interface KnownDefinition {
  readonly group: string;
  readonly accepted: JsonObject;
  /** It did not get all names that it asked for. */
  readonly isWaiting: boolean;
}

/** Follows all definitions while it runs. */
export class DefinitionStatus implements Controller {
  readonly name = "custom-resource-definitions";
  readonly #context: ControllerContext;
  readonly #definitions: ResourceStore;
  readonly #known = new Map<string, KnownDefinition>();
  #queue: WorkQueue | undefined;
  #follower: ObjectFollower | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#definitions = context.stores.store("apiextensions.k8s.io", "customresourcedefinitions");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      clock,
      concurrency: CONCURRENCY,
      run: (name) => this.#sync(name),
      failed: (name, why) =>
        log("warn", "a custom resource's definition could not be brought up to date", { name, why }),
    });
    this.#queue = queue;
    this.#follower = new ObjectFollower(
      { store: this.#definitions, clock, log, skipsUnreadable: true },
      {
        seen: (object) => {
          this.#learn(object.name, object.decode());
          queue.add(object.name);
        },
        gone: ({ name }) => {
          this.#known.delete(name);
          this.#retryConflicts();
        },
        restarted: () => this.#retryConflicts(),
      },
    );
    this.#follower.start();
  }

  async stop(): Promise<void> {
    this.#follower?.stop();
    await this.#queue?.stop();
    this.#known.clear();
  }

  #learn(name: string, definition: KubernetesObject): void {
    const before = this.#known.get(name);
    const known = knownOf(definition);
    this.#known.set(name, known);
    if (before !== undefined && !jsonEqual(before.accepted, known.accepted)) this.#retryConflicts();
  }

  /** Names may have become free. */
  #retryConflicts(): void {
    for (const [name, { isWaiting }] of this.#known) if (isWaiting) this.#queue?.add(name);
  }

  async #sync(name: string): Promise<number | undefined> {
    const { clock } = this.#context;
    const object = await findObject(this.#definitions, "", name, true);
    if (object === undefined) return undefined;
    const stored = object.decode();
    const { metadata } = stored;
    if (metadata.deletionTimestamp) {
      return metadata.finalizers?.includes(CLEANUP)
        ? removeInstances(this.#context, this.#definitions, object)
        : undefined;
    }
    // Most events are of definitions that have all they need.
    if (!this.#bringUpToDate(name, stored)) return undefined;
    await changeObject(this.#definitions, clock, {
      namespace: "",
      name,
      uid: metadata.uid!,
      subresource: "status",
      change: (definition) => this.#bringUpToDate(name, definition),
    });
    return undefined;
  }

  /** Changes the status in place; false where it is as it should be. */
  #bringUpToDate(name: string, definition: KubernetesObject): boolean {
    const group = stringIn(definition.spec, "group");
    const others: JsonObject[] = [];
    for (const [other, known] of this.#known) {
      if (other !== name && known.group === group) others.push(known.accepted);
    }
    const now = formatTime(this.#context.clock.wallMs());
    const isChanged = bringStatusUpToDate(definition, takenNames(others), now);
    // Promised: another definition may be decided on before this one is written.
    this.#learn(name, definition);
    return isChanged;
  }
}

function knownOf({ spec, status }: KubernetesObject): KnownDefinition {
  return {
    group: stringIn(spec, "group"),
    accepted: objectIn(status, "acceptedNames"),
    isWaiting: objectsIn(status, "conditions").some(
      (condition) => condition.type === "NamesAccepted" && condition.status === "False",
    ),
  };
}
