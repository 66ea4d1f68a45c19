/**
 * Kubernetes' declarative validation (KEP-5073): the `+k8s:` tags of the API version that a request names.
 * Its errors follow the hand-written ones; that of a beta tag replaces its hand-written twin.
 */
import { ERRORS_MAX, type FieldError, type KubernetesObject } from "@quorate/object";
import type { TypeName, TypeTable } from "../../kind.ts";
import type { KindRules } from "../../strategy/kind-rules.ts";
import type { StrategyContext } from "../../strategy/kind-strategy.ts";
import { dedupe, RuleStrategy, type StrategyResource } from "../../strategy/rule-strategy.ts";
import { collectErrors, FieldErrors } from "../field-errors.ts";
import { hasDeclarativeRules, structValidator } from "./struct-validator.ts";

/** A built-in kind in one API version. */
export interface VersionedType {
  readonly type: TypeTable;
  readonly resolve: (ref: TypeName) => TypeTable;
  /** Converts an object from its storage version. */
  fromStorage(object: KubernetesObject): KubernetesObject;
}

/** The strategy that `rules` make for a resource, with the declarative validation of one of its versions. */
export class DeclarativeStrategy extends RuleStrategy {
  readonly #version: VersionedType | undefined;

  constructor(resource: StrategyResource, rules: KindRules, version: VersionedType) {
    super(resource, rules);
    if (hasDeclarativeRules(version.type)) this.#version = version;
  }

  override validateCreate(object: KubernetesObject, context: StrategyContext): FieldError[] {
    return this.#validate(super.validateCreate(object, context), object, undefined, context);
  }

  override validateUpdate(
    next: KubernetesObject,
    current: KubernetesObject,
    context: StrategyContext,
  ): FieldError[] {
    return this.#validate(super.validateUpdate(next, current, context), next, current, context);
  }

  #validate(
    found: FieldError[],
    next: KubernetesObject,
    current: KubernetesObject | undefined,
    { gates }: StrategyContext,
  ): FieldError[] {
    // Compat: kube-apiserver lists equal errors once.
    // Safety: a list that was cut short must stay recognisable.
    const handWritten = found.length > ERRORS_MAX ? found : dedupe(found);
    const version = this.#version;
    if (version === undefined) return handWritten;
    const betaErrors: FieldError[] = [];
    const declared = collectErrors(() => {
      const validation = { errors: new FieldErrors(), betaErrors, gates, isUpdate: current !== undefined };
      const validate = structValidator(version.type, version.resolve);
      validate(validation, "", version.fromStorage(next), current && version.fromStorage(current));
      return validation.errors.list;
    });
    if (declared.length === 0) return handWritten;
    const ofBetaTags = new Set(betaErrors.map(identityOf));
    const ofAllTags = new Set(
      gates.hasChange("HandWrittenTwinsRemoved") ? declared.map(strictIdentityOf) : [],
    );
    const isTwin = (error: FieldError) =>
      ofBetaTags.has(identityOf(error)) || ofAllTags.has(strictIdentityOf(error));
    return handWritten.filter((error) => !isTwin(error)).concat(declared);
  }
}

/** The levels that resource.k8s.io/v1beta1 has more or less than the storage version. */
const VERSION_SPECIFIC = /(?<=requests\[\d+\])\.exactly(?=\.)|(?<=devices\[\d+\])\.basic(?=\.)/;

function identityOf({ type, field, detail }: FieldError): string {
  return `${type} ${field.replace(VERSION_SPECIFIC, "")} ${type === "Invalid" ? originOf(detail) : ""}`;
}

/** kube-apiserver labels each Invalid error with the rule that it stands for; here its message tells. */
function originOf(detail: string): string {
  if (/immutable|^field cannot be/.test(detail)) return "immutable";
  return /^must be greater than (or equal to )?\d+$/.test(detail) ? "minimum" : "format";
}

const TAG_MESSAGE =
  /regex used for validation|must be no more than \d+|must not contain dots|mutually exclusive|at most one of/;

/** A stable tag need not have a twin: an error of the same field and type may be that of another rule. */
function strictIdentityOf(error: FieldError): string {
  const { type, detail } = error;
  const isOtherRule = type === "Invalid" && originOf(detail) === "format" && !TAG_MESSAGE.test(detail);
  return identityOf(error) + (isOtherRule || type === "NotSupported" ? detail : "");
}
