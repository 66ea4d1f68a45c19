/**
 * The `authorizer` variable of CEL expressions, on top of an authorizer that may be asynchronous. Expressions
 * can't wait: a missing decision is fetched, and they are evaluated again.
 *
 *     const access = new ExpressionAuthorizer(authorizer, request.user);
 *     const result = await access.settle(() => evaluate(access.authorize));
 */

import type { AccessAttributes, AuthorizationResult, Authorizer, UserInfo } from "@quorate/auth";
import type { Authorize, AuthorizerCheck, AuthorizerDecision } from "@quorate/cel";
import { objectJson } from "@quorate/object";
import type { AdmissionRequest } from "../admission.ts";
import { namespaceOf } from "./namespace-lookup.ts";

/** Bound: evaluations of the same expressions; each has a decision that the previous one lacked. */
const RUNS_MAX = 32;
const UNKNOWN: AuthorizerDecision = { allowed: false, reason: "", error: "not known yet" };

/** One per request; identical checks are authorized once. */
export class ExpressionAuthorizer {
  readonly #authorizer: Authorizer;
  readonly #user: UserInfo;
  readonly #decisions = new Map<string, AuthorizerDecision>();
  #waiting: Promise<void>[] = [];

  constructor(authorizer: Authorizer, user: UserInfo) {
    this.#authorizer = authorizer;
    this.#user = user;
  }

  readonly authorize: Authorize = (check) => {
    const key = objectJson(check);
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    const response = this.#authorizer.authorize(userOf(check, this.#user), attributesOf(check));
    if (!(response instanceof Promise)) return this.#keep(key, response);
    const kept = response.then(
      (later) => void this.#keep(key, later),
      (error: unknown) => void this.#decisions.set(key, { allowed: false, reason: "", error: String(error) }),
    );
    this.#waiting.push(kept);
    return UNKNOWN;
  };

  /** The result of `run` once all decisions that it needs are cached. `run` must have no side effects. */
  settle<Result>(run: () => Result): Result | Promise<Result> {
    const result = run();
    return this.#waiting.length === 0 ? result : this.#runAgain(run);
  }

  async #runAgain<Result>(run: () => Result): Promise<Result> {
    for (let runs = 1; ; runs++) {
      await Promise.all(this.#waiting.splice(0));
      const result = run();
      if (this.#waiting.length === 0 || runs >= RUNS_MAX) return result;
    }
  }

  #keep(key: string, { decision, reason, evaluationError }: AuthorizationResult): AuthorizerDecision {
    const response = { allowed: decision === "allow", reason, error: evaluationError };
    this.#decisions.set(key, response);
    return response;
  }
}

/** The attributes that `authorizer.requestResource` checks. */
export function requestAttributes(request: AdmissionRequest): AuthorizerCheck {
  const { resource, subresource, name } = request;
  const { group, resource: plural } = resource;
  return { group, resource: plural, subresource, namespace: namespaceOf(request), name };
}

function userOf({ serviceAccount }: AuthorizerCheck, user: UserInfo): UserInfo {
  if (serviceAccount === undefined) return user;
  const { namespace, name } = serviceAccount;
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    uid: "",
    groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, "system:authenticated"],
    extra: {},
  };
}

function attributesOf(check: AuthorizerCheck): AccessAttributes {
  const { verb = "", path, group = "", resource = "", subresource = "", namespace = "", name = "" } = check;
  return {
    isResource: path === undefined,
    verb,
    group,
    version: "*",
    resource,
    subresource,
    namespace,
    name,
    path: path ?? "",
    fieldSelector: check.fieldSelector,
    labelSelector: check.labelSelector,
  };
}
