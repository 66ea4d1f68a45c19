/**
 * Authorizes the request: a 403 with kube-apiserver's message unless it is allowed, or a 500 if an authorizer
 * failed and no other allows it.
 */
import { type AuthorizationResult, type Authorizer, forbiddenRequest } from "@quorate/auth";
import { internalError } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Passes authorized requests on. */
export class AuthorizationFilter implements Filter {
  readonly stage = STAGE.authorization;
  readonly #authorizer: Authorizer;

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  apply(exchange: Exchange): void | Promise<void> {
    const result = this.#authorizer.authorize(exchange.user!, exchange.info);
    if (result instanceof Promise) return result.then((later) => require(exchange, later));
    return require(exchange, result);
  }
}

function require(exchange: Exchange, result: AuthorizationResult): void {
  const { audit } = exchange;
  const { decision, evaluationError } = result;
  if (decision !== "allow") exchange.addHeaders({ "x-content-type-options": "nosniff" });
  if (decision !== "allow" && evaluationError !== undefined) {
    audit?.annotate("authorization.k8s.io/reason", "internal error");
    throw internalError(evaluationError);
  }
  if (audit !== undefined) {
    audit.annotate("authorization.k8s.io/decision", result.decision === "allow" ? "allow" : "forbid");
    audit.annotate("authorization.k8s.io/reason", result.reason);
  }
  if (result.decision === "allow") {
    exchange.timing.allowedBy = result.reason;
    return;
  }
  throw forbiddenRequest(exchange.user!, exchange.info, result.reason);
}
