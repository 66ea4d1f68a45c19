/**
 * Impersonation: authorizes each attribute in the Impersonate-* headers and replaces the user; otherwise a
 * 403.
 */

import { type Authorizer, impersonate, impersonates, readWantedUser } from "@quorate/auth";
import type { FeatureGates } from "@quorate/base/feature-gates";
import type { Exchange } from "../exchange.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Replaces the user of an exchange. */
export class ImpersonationFilter implements Filter {
  readonly stage = STAGE.authorization;
  readonly #authorizer: Authorizer;
  readonly #allowsConstrained: boolean;

  constructor(authorizer: Authorizer, gates: FeatureGates) {
    this.#allowsConstrained = gates.isEnabled("ConstrainedImpersonation");
    this.#authorizer = authorizer;
  }

  apply(exchange: Exchange): void | Promise<void> {
    if (!impersonates(exchange.headers)) return;
    return this.#impersonate(exchange).catch((error: unknown) => {
      exchange.addHeaders({ "x-content-type-options": "nosniff" });
      throw error;
    });
  }

  async #impersonate(exchange: Exchange): Promise<void> {
    const wanted = readWantedUser(exchange.headers, (name) => exchange.request.valuesOf(name));
    const attributes = this.#allowsConstrained ? exchange.info : undefined;
    const { user, constraint } = await impersonate(this.#authorizer, exchange.user!, wanted, attributes);
    exchange.impersonation = { requester: exchange.user!, constraint };
    exchange.user = user;
    exchange.audit?.impersonated(user, constraint);
  }
}
