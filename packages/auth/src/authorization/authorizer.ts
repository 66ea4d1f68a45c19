/**
 * The Authorizer port. An authorizer allows, denies, or has no opinion; a list of them takes the first that
 * decides, and the request is forbidden if none does. Results are shared constants where they can be: this
 * runs on every request.
 */
import type { UserInfo } from "../authentication/user-info.ts";

/** What a request wants to do. The API server's RequestInfo has this shape. */
export interface AccessAttributes {
  readonly isResource: boolean;
  /**
   * get, list, watch, create, update, patch, delete, deletecollection; for other paths the lower-case method.
   */
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  /** The decoded path; what counts where `isResource` is false. */
  readonly path: string;
  /** Of a list, a watch or a deletecollection, as the client wrote it. */
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

/** noOpinion leaves the decision to the next. */
export type Decision = "allow" | "deny" | "noOpinion";

/** A decision with its reason, which appears in a 403. */
export interface AuthorizationResult {
  readonly decision: Decision;
  readonly reason: string;
  /** An error that prevented a complete evaluation. */
  readonly evaluationError?: string;
}

/** authorization.k8s.io/v1 ResourceRule. */
export interface ResourceRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** authorization.k8s.io/v1 NonResourceRule. */
export interface NonResourceRule {
  readonly verbs: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

/** What a user may do, as far as the authorizer can list it. */
export interface AccessRules {
  readonly resourceRules: readonly ResourceRule[];
  readonly nonResourceRules: readonly NonResourceRule[];
  readonly incomplete: boolean;
  readonly evaluationError?: string;
}

/** Never throws to reject; an error of its own is a reason in the result. */
export interface Authorizer {
  /** Prefixes its reasons if several authorizers had no opinion. */
  readonly name?: string;
  authorize(user: UserInfo, attributes: AccessAttributes): AuthorizationResult | Promise<AuthorizationResult>;
  /** What the user may do in a namespace, for SelfSubjectRulesReview. */
  rulesOf(user: UserInfo, namespace: string): AccessRules | Promise<AccessRules>;
}

/** The shared result for no opinion, without a reason. */
export const NO_OPINION: AuthorizationResult = Object.freeze({ decision: "noOpinion", reason: "" });
/** The shared result for allow, without a reason. */
export const ALLOW: AuthorizationResult = Object.freeze({ decision: "allow", reason: "" });

/** The union authorizer: the first decision wins, else all reasons are joined. It lists the rules of all. */
export class AuthorizerList implements Authorizer {
  readonly #members: readonly Authorizer[];
  readonly #showsNames: boolean;

  /** `showsNames`: a joined reason starts with the name of its authorizer. */
  constructor(members: readonly Authorizer[], showsNames = true) {
    this.#members = members;
    this.#showsNames = showsNames;
  }

  authorize(
    user: UserInfo,
    attributes: AccessAttributes,
  ): AuthorizationResult | Promise<AuthorizationResult> {
    return this.#from(0, user, attributes, NO_OPINION);
  }

  /** Stays synchronous as long as the members do. */
  #from(
    start: number,
    user: UserInfo,
    attributes: AccessAttributes,
    before: AuthorizationResult,
  ): AuthorizationResult | Promise<AuthorizationResult> {
    let said = before;
    for (let i = start; i < this.#members.length; i++) {
      const member = this.#members[i]!;
      const name = this.#showsNames ? member.name : undefined;
      const result = member.authorize(user, attributes);
      if (result instanceof Promise) {
        return result.then((later) => {
          if (later.decision !== "noOpinion") return later;
          return this.#from(i + 1, user, attributes, join(said, later, name));
        });
      }
      if (result.decision !== "noOpinion") return result;
      said = join(said, result, name);
    }
    return said;
  }

  async rulesOf(user: UserInfo, namespace: string): Promise<AccessRules> {
    const all = await Promise.all(this.#members.map((member) => member.rulesOf(user, namespace)));
    const errors = all.flatMap((rules) => rules.evaluationError ?? []);
    return {
      resourceRules: all.flatMap((rules) => rules.resourceRules),
      nonResourceRules: all.flatMap((rules) => rules.nonResourceRules),
      incomplete: all.some((rules) => rules.incomplete),
      evaluationError: errors.length === 0 ? undefined : errors.join(", "),
    };
  }
}

/** Joins two results without an opinion, keeping both reasons. */
function join(
  before: AuthorizationResult,
  next: AuthorizationResult,
  name: string | undefined,
): AuthorizationResult {
  if (next.reason === "" && next.evaluationError === undefined) return before;
  const reported = next.reason === "" || name === undefined ? next.reason : `${name}: ${next.reason}`;
  const errors = [before.evaluationError, next.evaluationError].filter((error) => error !== undefined);
  return {
    decision: "noOpinion",
    reason: [before.reason, reported].filter((reason) => reason !== "").join("\n"),
    evaluationError: errors.length === 0 ? undefined : errors.join(", "),
  };
}
