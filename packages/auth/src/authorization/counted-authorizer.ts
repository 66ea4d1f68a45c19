/** An authorizer whose decisions are counted under the name that it has in the configuration. */
import type { UserInfo } from "../authentication/user-info.ts";
import type { AuthorizationMetrics } from "./authorization-metrics.ts";
import type { AccessAnswer, AccessAttributes, AccessRules, Authorizer } from "./authorizer.ts";

/** As the one inside. */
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

  authorize(user: UserInfo, attributes: AccessAttributes): AccessAnswer | Promise<AccessAnswer> {
    const answer = this.#inner.authorize(user, attributes);
    return answer instanceof Promise ? answer.then((later) => this.#count(later)) : this.#count(answer);
  }

  rulesOf(user: UserInfo, namespace: string): AccessRules | Promise<AccessRules> {
    return this.#inner.rulesOf(user, namespace);
  }

  #count(answer: AccessAnswer): AccessAnswer {
    if (answer.decision === "allow") this.#allowed.value++;
    else if (answer.decision === "deny") this.#denied.value++;
    return answer;
  }
}
