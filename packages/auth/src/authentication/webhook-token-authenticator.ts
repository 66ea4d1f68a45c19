/**
 * Webhook token authentication: sends a TokenReview to an external server. The caller caches the responses.
 */

import { type Clock, messageOf } from "@quorate/base";
import { isTrueIn, objectIn, stringIn, stringsIn } from "@quorate/object";
import { retryPauseMs, WebhookClient, type WebhookEndpoint } from "@quorate/webhook";
import {
  rejectedToken,
  type TokenAudiences,
  type TokenAuthenticator,
  type TokenVerdict,
  UNKNOWN_TOKEN,
} from "./token-authenticator.ts";

/** The --authentication-token-webhook-* flags. */
export interface TokenWebhookSettings {
  readonly endpoint: WebhookEndpoint;
  /** The API version of authentication.k8s.io. */
  readonly version: "v1" | "v1beta1";
  /** How long responses are cached. */
  readonly cacheMs: number;
}

const TIMEOUT_MS = 30_000;

/** One webhook; `close` closes its connections. */
export class WebhookTokenAuthenticator implements TokenAuthenticator {
  readonly #client: WebhookClient;
  readonly #version: string;
  readonly #clock: Clock;

  constructor({ endpoint, version }: TokenWebhookSettings, clock: Clock) {
    this.#client = new WebhookClient(endpoint);
    this.#version = version;
    this.#clock = clock;
  }

  async authenticateToken(token: string, { wanted, own }: TokenAudiences): Promise<TokenVerdict> {
    let status: unknown;
    try {
      status = objectIn(await this.#call(token, wanted), "status");
    } catch (error) {
      return rejectedToken(messageOf(error));
    }
    const given = stringsIn(status, "audiences");
    const audiences = wanted.filter((audience) => (given.length > 0 ? given : own).includes(audience));
    if (wanted.length > 0 && audiences.length === 0) return UNKNOWN_TOKEN;
    if (!isTrueIn(status, "authenticated")) {
      const why = stringIn(status, "error");
      return why === "" ? UNKNOWN_TOKEN : rejectedToken(why);
    }
    const user = objectIn(status, "user");
    if (stringIn(user, "username") === "") return rejectedToken("the webhook's response names no user");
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

  async #call(token: string, wanted: readonly string[]): Promise<unknown> {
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
