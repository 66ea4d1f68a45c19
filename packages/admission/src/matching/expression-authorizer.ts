/**
 * `authorizer` of CEL expressions on top of an authorizer that may have to ask somebody first. An expression
 * doesn't wait: what can't be answered at once is found out, and the expressions run again.
 *
 *     const access = new ExpressionAuthorizer(authorizer, request.user);
 *     const result = await access.settle(() => evaluate(access.authorize));
 */

import type { AccessAnswer, AccessAttributes, Authorizer, UserInfo } from "@quorate/auth";
import type { AuthorizationAnswer, AuthorizationQuestion, Authorize } from "@quorate/cel";
import type { AdmissionRequest } from "../admission.ts";
import { namespaceOf } from "./namespace-lookup.ts";

/** Bound: runs of the same expressions; each answers a question that the one before could not. */
const RUNS_MAX = 32;
const UNKNOWN: AuthorizationAnswer = { allowed: false, reason: "", error: "not known yet" };

/** Made for each request; equal questions are asked once. */
export class ExpressionAuthorizer {
  readonly #authorizer: Authorizer;
  readonly #user: UserInfo;
  readonly #answers = new Map<string, AuthorizationAnswer>();
  #waiting: Promise<void>[] = [];

  constructor(authorizer: Authorizer, user: UserInfo) {
    this.#authorizer = authorizer;
    this.#user = user;
  }

  readonly authorize: Authorize = (question) => {
    const key = JSON.stringify(question);
    const known = this.#answers.get(key);
    if (known !== undefined) return known;
    const answer = this.#authorizer.authorize(userOf(question, this.#user), attributesOf(question));
    if (!(answer instanceof Promise)) return this.#keep(key, answer);
    const kept = answer.then(
      (later) => void this.#keep(key, later),
      (error: unknown) => void this.#answers.set(key, { allowed: false, reason: "", error: String(error) }),
    );
    this.#waiting.push(kept);
    return UNKNOWN;
  };

  /** The result of `run` once all that it asks for is known. `run` must have no effects. */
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

  #keep(key: string, { decision, reason, evaluationError }: AccessAnswer): AuthorizationAnswer {
    const answer = { allowed: decision === "allow", reason, error: evaluationError };
    this.#answers.set(key, answer);
    return answer;
  }
}

/** What `authorizer.requestResource` asks about. */
export function requestQuestion(request: AdmissionRequest): AuthorizationQuestion {
  const { resource, subresource, name } = request;
  const { group, resource: plural } = resource;
  return { group, resource: plural, subresource, namespace: namespaceOf(request), name };
}

function userOf({ serviceAccount }: AuthorizationQuestion, user: UserInfo): UserInfo {
  if (serviceAccount === undefined) return user;
  const { namespace, name } = serviceAccount;
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    uid: "",
    groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, "system:authenticated"],
    extra: {},
  };
}

function attributesOf(question: AuthorizationQuestion): AccessAttributes {
  const {
    verb = "",
    path,
    group = "",
    resource = "",
    subresource = "",
    namespace = "",
    name = "",
  } = question;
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
    fieldSelector: question.fieldSelector,
    labelSelector: question.labelSelector,
  };
}
