/** The dependencies of a resource's write verbs. */

import type { Clock, Random } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import type { KubernetesObject } from "@quorate/object";
import type { KindStrategy, ResourceTable } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import type { CompanionWrite } from "../guarded-txn.ts";
import type { ObjectReader } from "../object-reader.ts";
import type { ObjectWriter } from "../object-writer.ts";
import type { DeleteOptions, WriteContext } from "../resource-store.ts";
import type { ConflictQueue } from "./update-turn.ts";

/** What a kind does beyond its pure strategy. */
export interface KindHooks {
  /**
   * Between preparation and validation of a write: fills in what `next` allocates from a shared range, and
   * returns the keys that are to be written with it. `next` is undefined for a deletion.
   */
  companions?(
    next: KubernetesObject | undefined,
    current: KubernetesObject | undefined,
    context: WriteContext,
  ): readonly CompanionWrite[] | Promise<readonly CompanionWrite[]>;
  /** After an object is removed from the store, before the response. It must not reject. */
  afterRemoval?(removed: KubernetesObject, context: WriteContext): Promise<void>;
  /** Whether an update may delete a terminating object, in addition to the generic rule. */
  mayDeleteDuringUpdate?(next: KubernetesObject): boolean;
  /**
   * Preconditions of a deletion with the kind's own messages; absent: the generic ones. Throws a Conflict.
   */
  checkDeletion?(current: KubernetesObject, options: DeleteOptions): void;
  /** The terminating state that the first DELETE gives an object; undefined: the generic rules apply. */
  beginDeletion?(
    current: KubernetesObject,
    options: DeleteOptions,
    context: WriteContext,
  ): KubernetesObject | "wait" | undefined;
}

/** The parts of one resource's store. */
export interface WriteEnvironment {
  readonly resource: ResourceTable;
  readonly strategy: KindStrategy;
  readonly gates: FeatureGates;
  readonly hooks: KindHooks;
  readonly reader: ObjectReader;
  readonly writer: ObjectWriter;
  readonly conflicts: ConflictQueue;
  readonly clock: Clock;
  readonly random: Random;
  /**
   * Updates the managedFields of `next` against `live` (undefined on create) for the context's field manager;
   * does nothing without one.
   */
  readonly trackFields: (
    live: KubernetesObject | undefined,
    next: KubernetesObject,
    context: WriteContext,
  ) => void;
  /** The object that a dry run would have written. */
  readonly dryObject: (key: string, object: KubernetesObject) => CachedObject | Promise<CachedObject>;
  readonly cached: (key: string) => CachedObject | undefined;
  /**
   * A stored object, decoded, in the version that the verbs work on; a fresh copy. `isSparse` says that few
   * of its fields will be read, and changes only the cost.
   */
  readonly decode: (object: CachedObject, isSparse?: boolean) => KubernetesObject | Promise<KubernetesObject>;
  /**
   * Encodes an object of that version for the store, without changing it: as protobuf if that is asked for
   * and the resource can be stored so, else as JSON.
   */
  readonly encode: (object: KubernetesObject, asProtobuf: boolean | undefined) => Buffer | Promise<Buffer>;
  /** Whether the stored encoding of an object differs from the current one; absent: never. */
  readonly isStale?: (key: string) => Promise<boolean>;
}
