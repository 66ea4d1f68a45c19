/**
 * Webhook token authentication: sends a TokenReview to an external server. The caller caches the responses.
 */

import { type Clock, hasCode, type Log, messageOf, sleepOn } from "@quorate/base";
import { throttledLog } from "@quorate/config";
import { isTrueIn, objectIn, stringIn, stringsIn } from "@quorate/object";
import {
  type JsonShape,
  readReviewStatus,
  retryPauseMs,
  WebhookClient,
  type WebhookEndpoint,
} from "@quorate/webhook";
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

/** Bound: all tries together, for which every request with the token waits. */
const TIMEOUT_MS = 30_000;
const STATUS: JsonShape = {
  authenticated: "boolean",
  user: { username: "string", uid: "string", groups: ["string"], extra: { "*": ["string"] } },
  audiences: ["string"],
  error: "string",
};

/** One webhook; `close` closes its connections. */
export class WebhookTokenAuthenticator implements TokenAuthenticator {
  readonly #client: WebhookClient;
  readonly #version: string;
  readonly #clock: Clock;
  readonly #log: Log;

  constructor({ endpoint, version }: TokenWebhookSettings, clock: Clock, log: Log) {
    this.#client = new WebhookClient(endpoint);
    this.#version = version;
    this.#clock = clock;
    this.#log = throttledLog(log, clock);
  }

  async authenticateToken(token: string, { wanted, own }: TokenAudiences): Promise<TokenVerdict> {
    let status: unknown;
    try {
      status = readReviewStatus(await this.#call(token, wanted), "TokenReview", STATUS);
    } catch (error) {
      // Safety: the body of a response may repeat the token.
      const code = hasCode(error, "WEBHOOK_FAILED") ? error.details["status"] : undefined;
      const why = code === undefined ? messageOf(error) : `it responded with ${code}`;
      this.#log("error", "the token webhook fails", { why });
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
    const endsAt = this.#clock.now() + TIMEOUT_MS;
    for (let tries = 1; ; tries++) {
      try {
        return await this.#client.post(body, endsAt - this.#clock.now());
      } catch (error) {
        const pauseMs = retryPauseMs(error, tries);
        if (pauseMs === undefined || this.#clock.now() + pauseMs >= endsAt) throw error;
        await sleepOn(this.#clock, pauseMs);
      }
    }
  }
}
