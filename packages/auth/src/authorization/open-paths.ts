/** Paths that need no authorization: they expose no cluster data, or check a secret themselves. */
import type { UserInfo } from "../authentication/user-info.ts";
import {
  type AccessAttributes,
  type AccessRules,
  ALLOW,
  type AuthorizationResult,
  type Authorizer,
} from "./authorizer.ts";

/** Allows them, and delegates everything else. */
export class OpenPaths implements Authorizer {
  readonly #paths: ReadonlySet<string>;
  readonly #others: Authorizer;

  constructor(paths: Iterable<string>, others: Authorizer) {
    this.#paths = new Set(paths);
    this.#others = others;
  }

  authorize(
    user: UserInfo,
    attributes: AccessAttributes,
  ): AuthorizationResult | Promise<AuthorizationResult> {
    if (!attributes.isResource && this.#paths.has(attributes.path)) return ALLOW;
    return this.#others.authorize(user, attributes);
  }

  rulesOf(user: UserInfo, namespace: string): AccessRules | Promise<AccessRules> {
    return this.#others.rulesOf(user, namespace);
  }
}
