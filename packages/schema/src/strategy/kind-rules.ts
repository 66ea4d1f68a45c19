/**
 * What a kind adds to the generic strategy: one `KindRules` a kind; what it leaves out is generic. All
 * functions are pure; `prepare…` change their first argument in place.
 */

import type { FeatureGateName, ReleaseChange } from "@quorate/base/feature-gates";
import type { FieldError, KubernetesObject } from "@quorate/object";
import type { NameCheck } from "../validation/metadata.ts";
import type { KindStrategy, StrategyContext, SubresourceName } from "./kind-strategy.ts";

/** `T` is the kind's generated type, from `@quorate/schema/api/<group>/<version>`. */
export interface KindRules<T = KubernetesObject> {
  /** The default is an RFC 1123 subdomain. */
  readonly checkName?: NameCheck;
  /** Instead of `checkName`, if the valid names depend on the rest of the object, or on a gate. */
  checkNameOf?(object: T, context: StrategyContext): NameCheck;
  /** An update checks generateName as a create does; otherwise it only has to fit a URL path. */
  readonly checksNameOnUpdate?: boolean;
  /** The same, only in releases without this change. */
  readonly checksNameOnUpdateBefore?: ReleaseChange;
  /** Top-level fields whose change increments metadata.generation, `*` for all; absent: no generation. */
  readonly generationOf?: readonly string[];
  /** Releases without this change ignore `generationOf`. */
  readonly generationSince?: ReleaseChange;
  /** The client's status is kept on create (nodes). */
  readonly keepsStatus?: boolean;
  /** With this gate disabled, a create or update of the object writes its status too. */
  readonly statusWipingGate?: FeatureGateName;
  /** New objects have no status, where others get their kind's zero one. */
  readonly startsWithoutStatus?: boolean;
  /** Finalizers need no domain in their name. */
  readonly allowsAnyFinalizer?: boolean;
  /** A status write takes labels, annotations, owners and finalizers from the current object. */
  readonly statusResetsMetadata?: boolean;
  /** See KindStrategy. */
  settle?(object: T): void;
  /** Removes the fields of disabled feature gates that `current` does not use; runs before `prepare…`. */
  dropDisabledFields?(next: T, current: T | undefined, context: StrategyContext): void;
  /** Compat: an update of a ResourceSlice increments its generation even for fields that are then dropped. */
  readonly dropsAfterGeneration?: boolean;
  /** After the status was reset and the generation set. */
  prepareCreate?(object: T, context: StrategyContext): void;
  /** Before the generation is counted. */
  prepareUpdate?(next: T, current: T, context: StrategyContext): void;
  /** Writes of subresources: status after everything else was taken from `current`, others from scratch. */
  readonly prepareSubresource?: Partial<
    Record<Exclude<SubresourceName, "">, (next: T, current: T, context: StrategyContext) => void>
  >;
  /** Field errors beyond the metadata, on create and, unless `validateUpdate` is given, on update. */
  validate?(object: T, context: StrategyContext): FieldError[];
  /** Field errors of an update of the object itself, instead of `validate`. */
  validateUpdate?(next: T, current: T, context: StrategyContext): FieldError[];
  /** Field errors of a write of the status. */
  validateStatus?(next: T, current: T, context: StrategyContext): FieldError[];
  /** Field errors of a write of another subresource, and of the status without `validateStatus`. */
  validateSubresource?(next: T, current: T, context: StrategyContext): FieldError[];
  warnings?(object: T, current: T | undefined, context: StrategyContext): string[];
  /** Of a write of the status, instead of `warnings`. */
  statusWarnings?(object: T, current: T, context: StrategyContext): string[];
  graceSeconds?(object: T, requested: number | undefined): number;
  readonly defaultPropagation?: KindStrategy["defaultPropagation"];
}
