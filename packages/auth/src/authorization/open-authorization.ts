/**
 * Builds the authorizer chain of one process, and rebuilds it when --authorization-config changes. Requests
 * in flight keep the chain that they began with.
 */
import type { Clock, Log } from "@quorate/base";
import {
  type ConfigurationFile,
  ConfigurationMetrics,
  type ConfigurationSource,
  hashText,
  ReloadedFile,
} from "@quorate/config";
import type { Meter } from "@quorate/metrics";
import type { UserInfo } from "../authentication/user-info.ts";
import { AbacAuthorizer } from "./abac/abac-authorizer.ts";
import { alwaysAllowAuthorizer } from "./always-allow-authorizer.ts";
import { alwaysDenyAuthorizer } from "./always-deny-authorizer.ts";
import { AuthorizationMetrics } from "./authorization-metrics.ts";
import type { AuthorizationSettings, AuthorizerSettings } from "./authorization-settings.ts";
import {
  type AccessAttributes,
  type AccessRules,
  type AuthorizationResult,
  type Authorizer,
  AuthorizerList,
} from "./authorizer.ts";
import { CountedAuthorizer } from "./counted-authorizer.ts";
import { SuperuserAuthorizer } from "./superuser-authorizer.ts";
import { WebhookAuthorizer } from "./webhook/webhook-authorizer.ts";

/** The dependencies of the chain. */
export interface AuthorizationOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: Meter;
  /** Identifies this server in metrics. */
  readonly serverId: string;
  /** The authorizers with informers; they outlive reloads of the chain. */
  readonly rbac: Authorizer;
  readonly node: Authorizer;
  /** Whether a joined reason starts with the name of its authorizer; absent: it does. */
  readonly showsNames?: boolean;
  /** Reloads the file, where there is one, and what it refers to. */
  readonly source?: ConfigurationSource;
  readonly read?: (file: ConfigurationFile) => Promise<readonly AuthorizerSettings[]>;
  /** Called with the settings in effect after each reload. */
  readonly reloaded?: (settings: AuthorizationSettings) => void;
}

/** All of them as one authorizer. */
export interface RunningAuthorization extends Authorizer {
  close(): void;
}

interface OpenList {
  readonly authorizer: AuthorizerList;
  readonly webhooks: readonly WebhookAuthorizer[];
}

/** Requests that began with the previous chain may still call its webhooks. */
const GRACE_MS = 60_000;

/** Throws an Error where the settings can't work. */
export function openAuthorization(
  settings: AuthorizationSettings,
  options: AuthorizationOptions,
): RunningAuthorization {
  return new ReloadedAuthorization(settings, options);
}

class ReloadedAuthorization implements RunningAuthorization {
  readonly #settings: AuthorizationSettings;
  readonly #options: AuthorizationOptions;
  readonly #metrics: AuthorizationMetrics;
  readonly #reloader: ReloadedFile | undefined;
  #current: OpenList;

  constructor(settings: AuthorizationSettings, options: AuthorizationOptions) {
    this.#settings = settings;
    this.#options = options;
    this.#metrics = new AuthorizationMetrics(options.meter);
    this.#current = this.#open(settings.authorizers);
    this.#reloader = this.#follow();
  }

  authorize(
    user: UserInfo,
    attributes: AccessAttributes,
  ): AuthorizationResult | Promise<AuthorizationResult> {
    return this.#current.authorizer.authorize(user, attributes);
  }

  rulesOf(user: UserInfo, namespace: string): Promise<AccessRules> {
    return this.#current.authorizer.rulesOf(user, namespace);
  }

  close(): void {
    this.#reloader?.stop();
    for (const webhook of this.#current.webhooks) webhook.close();
  }

  /** The order of the authorizers: the first decision wins. */
  #open(authorizers: readonly AuthorizerSettings[]): OpenList {
    const webhooks: WebhookAuthorizer[] = [];
    const members = authorizers.map((one) => {
      const authorizer = this.#make(one);
      if (authorizer instanceof WebhookAuthorizer) webhooks.push(authorizer);
      return new CountedAuthorizer(one.type, one.name, authorizer, this.#metrics);
    });
    return {
      authorizer: new AuthorizerList([new SuperuserAuthorizer(), ...members], this.#options.showsNames),
      webhooks,
    };
  }

  #make(settings: AuthorizerSettings): Authorizer {
    const { clock, log, rbac, node } = this.#options;
    switch (settings.type) {
      case "AlwaysAllow":
        return alwaysAllowAuthorizer;
      case "AlwaysDeny":
        return alwaysDenyAuthorizer;
      case "ABAC":
        return new AbacAuthorizer(this.#settings.policies ?? []);
      case "RBAC":
        return rbac;
      case "Node":
        return node;
      case "Webhook":
        return new WebhookAuthorizer(settings, clock, log, this.#metrics);
    }
  }

  #follow(): ReloadedFile | undefined {
    const { clock, log, meter, serverId, source, read, reloaded } = this.#options;
    const { file } = this.#settings;
    if (!file || !source || !read) return undefined;
    const metrics = new ConfigurationMetrics(meter, "authorization", hashText(serverId));
    metrics.configured(file.hash);
    return new ReloadedFile({
      clock,
      log,
      name: "--authorization-config",
      source,
      hash: file.hash,
      apply: async (changed) => {
        const { webhooks: former } = this.#current;
        const authorizers = await read(changed);
        this.#current = this.#open(authorizers);
        clock.setTimer(GRACE_MS, () => {
          for (const webhook of former) webhook.close();
        });
        reloaded?.({ ...this.#settings, authorizers, file: { ...file, hash: changed.hash } });
      },
      succeeded: (hash) => {
        metrics.reloaded(true);
        metrics.configured(hash);
      },
      failed: () => metrics.reloaded(false),
    });
  }
}
