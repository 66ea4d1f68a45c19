/**
 * What a kind adds to the generic strategy: one `KindRules` a kind; what it leaves out is generic. All
 * functions are pure; `prepare…` change their first argument in place.
 */
import type { FieldError, KubernetesObject } from "@quorate/object";
import type { NameCheck } from "../validation/metadata.ts";
import type { StrategyContext, SubresourceName } from "./kind-strategy.ts";

export interface KindRules {
  /** The default is an RFC 1123 subdomain. */
  readonly checkName?: NameCheck;
  /** Instead of `checkName`, if the valid names depend on the rest of the object. */
  checkNameOf?(object: KubernetesObject): NameCheck;
  /** Top-level fields whose change increments metadata.generation, `*` for all; absent: no generation. */
  readonly generationOf?: readonly string[];
  /** The client's status is kept on create (nodes). */
  readonly keepsStatus?: boolean;
  /** New objects have no status, where others get their kind's zero one. */
  readonly startsWithoutStatus?: boolean;
  /** Finalizers need no domain in their name. */
  readonly allowsAnyFinalizer?: boolean;
  /** A status write takes labels, annotations, owners and finalizers from the current object. */
  readonly statusResetsMetadata?: boolean;
  /** See KindStrategy. */
  settle?(object: KubernetesObject): void;
  /** After the status was reset and the generation set. */
  prepareCreate?(object: KubernetesObject, context: StrategyContext): void;
  /** Before the generation is counted. */
  prepareUpdate?(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): void;
  /** Writes of subresources: status after everything else was taken from `current`, others from scratch. */
  readonly prepareSubresource?: Partial<
    Record<
      Exclude<SubresourceName, "">,
      (next: KubernetesObject, current: KubernetesObject, context: StrategyContext) => void
    >
  >;
  /** Field errors beyond the metadata, on create and, unless `validateUpdate` is given, on update. */
  validate?(object: KubernetesObject, context: StrategyContext): FieldError[];
  /** Field errors of an update of the object itself, instead of `validate`. */
  validateUpdate?(next: KubernetesObject, current: KubernetesObject, context: StrategyContext): FieldError[];
  /** Field errors of a write of the status. */
  validateStatus?(next: KubernetesObject, current: KubernetesObject): FieldError[];
  /** Field errors of a write of another subresource, and of the status without `validateStatus`. */
  validateSubresource?(
    next: KubernetesObject,
    current: KubernetesObject,
    context: StrategyContext,
  ): FieldError[];
  warnings?(object: KubernetesObject, current: KubernetesObject | undefined): string[];
  /** Of a write of the status, instead of `warnings`. */
  statusWarnings?(object: KubernetesObject): string[];
  graceSeconds?(object: KubernetesObject, requested: number | undefined): number;
  readonly defaultPropagation?: "Orphan" | "Background";
}
