/**
 * Users by tokens that a server of others knows: it is asked by a TokenReview. Its answers are remembered by
 * who asks it.
 */

import { type Clock, messageOf } from "@quorate/base";
import { isTrueIn, objectIn, stringIn, stringsIn } from "@quorate/object";
import { retryPauseMs, WebhookClient, type WebhookEndpoint } from "@quorate/webhook";
import {
  refusedToken,
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";

/** What --authentication-token-webhook-* say. */
export interface TokenWebhookSettings {
  readonly endpoint: WebhookEndpoint;
  /** Of authentication.k8s.io. */
  readonly version: "v1" | "v1beta1";
  /** How long answers count. */
  readonly cacheMs: number;
}

const TIMEOUT_MS = 30_000;

/** One server; `close` gives its connections back. */
export class WebhookTokenAuthenticator implements TokenAuthenticator {
  readonly #client: WebhookClient;
  readonly #version: string;
  readonly #clock: Clock;

  constructor({ endpoint, version }: TokenWebhookSettings, clock: Clock) {
    this.#client = new WebhookClient(endpoint);
    this.#version = version;
    this.#clock = clock;
  }

  async judgeToken(token: string, { wanted, own }: TokenAudiences): Promise<TokenVerdict> {
    let status: unknown;
    try {
      status = objectIn(await this.#ask(token, wanted), "status");
    } catch (error) {
      return refusedToken(messageOf(error));
    }
    const given = stringsIn(status, "audiences");
    const audiences = wanted.filter((audience) => (given.length > 0 ? given : own).includes(audience));
    if (wanted.length > 0 && audiences.length === 0) return UNKNOWN_TOKEN;
    if (!isTrueIn(status, "authenticated")) {
      const why = stringIn(status, "error");
      return why === "" ? UNKNOWN_TOKEN : refusedToken(why);
    }
    const user = objectIn(status, "user");
    if (stringIn(user, "username") === "") return refusedToken("the webhook's answer names no user");
    const extra = objectIn(user, "extra");
    return {
      user: {
        name: stringIn(user, "username"),
        uid: stringIn(user, "uid"),
        groups: stringsIn(user, "groups"),
        extra: Object.fromEntries(Object.keys(extra).map((key) => [key, stringsIn(extra, key)])),
      },
      audiences,
      errors: [],
    };
  }

  close(): void {
    this.#client.close();
  }

  async #ask(token: string, wanted: readonly string[]): Promise<unknown> {
    const body = JSON.stringify({
      kind: "TokenReview",
      apiVersion: `authentication.k8s.io/${this.#version}`,
      metadata: {},
      spec: { token, ...(wanted.length > 0 && { audiences: wanted }) },
      status: { user: {} },
    });
    for (let tries = 1; ; tries++) {
      try {
        return await this.#client.post(body, TIMEOUT_MS);
      } catch (error) {
        const pauseMs = retryPauseMs(error, tries);
        if (pauseMs === undefined) throw error;
        await new Promise<void>((resolve) => this.#clock.setTimer(pauseMs, resolve));
      }
    }
  }
}
