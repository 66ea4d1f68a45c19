/** What the authenticators of one process need besides their settings. */
import type { Clock, Log } from "@quorate/base";
import type { ConfigurationSource } from "@quorate/config";
import type { ObjectStores } from "@quorate/registry";
import type { Connect } from "@quorate/webhook";
import type { ServiceAccountTokens } from "../tokens/service-account-tokens.ts";
import type { JwtSettings } from "./authentication-settings.ts";

/** The dependencies of the authenticators. */
export interface AuthenticationDependencies {
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly log: Log;
  /** Absent: no service account tokens. */
  readonly tokens?: ServiceAccountTokens | undefined;
  /** Identifies this server in metrics. */
  readonly serverId?: string | undefined;
  /** The file of --authentication-config; absent: it is not reloaded. */
  readonly source?: ConfigurationSource | undefined;
  /** Records the outcome of its reloads. */
  readonly reloads?: ReloadMeter;
  /** Called with the settings in effect after each reload. */
  readonly reloaded?: (settings: JwtSettings) => void;
  /** The proxy into the cluster's network; absent where there is none. */
  readonly connectInCluster?: Connect | undefined;
}

/** Records the reloads of a configuration file. */
export interface ReloadMeter {
  configured(hash: string): void;
  reloaded(isSuccess: boolean): void;
}
