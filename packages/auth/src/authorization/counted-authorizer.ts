/** An authorizer whose decisions are counted under the name that it has in the configuration. */
import type { UserInfo } from "../authentication/user-info.ts";
import type { AuthorizationMetrics } from "./authorization-metrics.ts";
import type { AccessAttributes, AccessRules, AuthorizationResult, Authorizer } from "./authorizer.ts";

/** Decides as the wrapped authorizer does. */
export class CountedAuthorizer implements Authorizer {
  readonly name: string;
  readonly #inner: Authorizer;
  readonly #allowed: { value: number };
  readonly #denied: { value: number };

  constructor(type: string, name: string, inner: Authorizer, metrics: AuthorizationMetrics) {
    this.name = name;
    this.#inner = inner;
    this.#allowed = metrics.decisions(type, name, "allowed");
    this.#denied = metrics.decisions(type, name, "denied");
  }

  authorize(
    user: UserInfo,
    attributes: AccessAttributes,
  ): AuthorizationResult | Promise<AuthorizationResult> {
    const result = this.#inner.authorize(user, attributes);
    return result instanceof Promise ? result.then((later) => this.#count(later)) : this.#count(result);
  }

  rulesOf(user: UserInfo, namespace: string): AccessRules | Promise<AccessRules> {
    return this.#inner.rulesOf(user, namespace);
  }

  #count(result: AuthorizationResult): AuthorizationResult {
    if (result.decision === "allow") this.#allowed.value++;
    else if (result.decision === "deny") this.#denied.value++;
    return result;
  }
}
