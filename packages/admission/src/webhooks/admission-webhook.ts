/** One entry of a webhook configuration, read into what the plugins work with. */
import { PolicyExpressions } from "@quorate/cel";
import {
  isObject,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { MatchCondition } from "../matching/match-conditions.ts";
import { type MatchCriteria, webhookCriteria } from "../matching/match-criteria.ts";

/** The AdmissionReview versions that there are. */
export type ReviewVersion = "v1" | "v1beta1";

const TIMEOUT_SECONDS = 10;

/** Immutable; made for each revision of its configuration. */
export class AdmissionWebhook {
  /** Unique among all webhooks, and stable across revisions of its configuration. */
  readonly uid: string;
  readonly name: string;
  readonly configuration: string;
  readonly criteria: MatchCriteria;
  readonly clientConfig: JsonObject;
  readonly timeoutMs: number;
  /** failurePolicy Ignore: fail open if the call fails. */
  readonly failsOpen: boolean;
  /** Whether it may be called for a dry run (`sideEffects`). */
  readonly takesDryRuns: boolean;
  /** reinvocationPolicy IfNeeded. */
  readonly isReinvoked: boolean;
  /** The first version that both sides support; undefined: none. */
  readonly reviewVersion: ReviewVersion | undefined;
  /** Whether it has no matchConditions. */
  readonly isUnconditional: boolean;
  readonly #given: JsonObject;
  #conditions: readonly MatchCondition[] | undefined;

  constructor(configuration: string, given: JsonObject, ordinal: number) {
    this.#given = given;
    this.name = stringIn(given, "name");
    this.configuration = configuration;
    this.uid = `${configuration}/${this.name}/${ordinal}`;
    this.criteria = webhookCriteria(given);
    this.clientConfig = isObject(given.clientConfig) ? given.clientConfig : objectIn(given, "clientConfig");
    this.timeoutMs = (numberIn(given, "timeoutSeconds") || TIMEOUT_SECONDS) * 1000;
    this.failsOpen = stringIn(given, "failurePolicy") === "Ignore";
    this.takesDryRuns = ["None", "NoneOnDryRun"].includes(stringIn(given, "sideEffects"));
    this.isReinvoked = stringIn(given, "reinvocationPolicy") === "IfNeeded";
    this.isUnconditional = objectsIn(given, "matchConditions").length === 0;
    this.reviewVersion = stringsIn(given, "admissionReviewVersions").find(
      (version): version is ReviewVersion => version === "v1" || version === "v1beta1",
    );
  }

  /** Compiled when they are first needed. */
  get conditions(): readonly MatchCondition[] {
    this.#conditions ??= objectsIn(this.#given, "matchConditions").map((condition) => {
      const expression = stringIn(condition, "expression");
      return {
        name: stringIn(condition, "name"),
        expression,
        compiled: conditionExpressions().compileFor("condition", expression),
      };
    });
    return this.#conditions;
  }
}

/** The webhooks of a configuration, in their order. */
export function webhooksOf(configuration: KubernetesObject): readonly AdmissionWebhook[] {
  const seen = new Map<string, number>();
  return objectsIn(configuration, "webhooks").map((given) => {
    const name = stringIn(given, "name");
    const ordinal = seen.get(name) ?? 0;
    seen.set(name, ordinal + 1);
    return new AdmissionWebhook(configuration.metadata.name ?? "", given, ordinal);
  });
}

let expressions: PolicyExpressions | undefined;

/** One CEL environment serves the conditions of all webhooks. */
export function conditionExpressions(): PolicyExpressions {
  expressions ??= new PolicyExpressions({ hasAuthorizer: true, isStored: true });
  return expressions;
}
