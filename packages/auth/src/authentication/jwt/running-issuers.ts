/** The configured JWT issuers behind a token cache, reloaded when their file changes. */

import { ReloadedFile } from "@quorate/config";
import { jsonEqual, objectIn } from "@quorate/object";
import type { AuthenticationDependencies } from "../authentication-dependencies.ts";
import type { JwtSettings } from "../authentication-settings.ts";
import type { TokenAuthenticator } from "../token-authenticator.ts";
import { TokenCache } from "../token-cache.ts";
import { JwtAuthenticators } from "./jwt-authenticators.ts";
import { readJwtConfiguration } from "./jwt-configuration.ts";
import { JwtMetrics } from "./jwt-metrics.ts";

/** The TTL of kube-apiserver's token cache. */
const CACHE_TTL_MS = 10_000;

/** The issuers in use until `close`. */
export interface RunningIssuers {
  readonly authenticator: TokenAuthenticator;
  close(): void;
}

/** Starts fetching their keys. */
export function startIssuers(
  { configuration, algorithms, file }: JwtSettings,
  dependencies: AuthenticationDependencies,
): RunningIssuers {
  const { clock, log, tokens, serverId = "", source, reloads, reloaded, connectInCluster } = dependencies;
  const metrics = new JwtMetrics(serverId);
  const issuers = new JwtAuthenticators(configuration, { clock, log, algorithms, metrics, connectInCluster });
  const cache = new TokenCache(issuers, clock, { successMs: CACHE_TTL_MS, unknownMs: 0 });
  if (file) reloads?.configured(file.hash);
  const reloader =
    file && source
      ? new ReloadedFile({
          clock,
          log,
          name: "--authentication-config",
          source,
          hash: file.hash,
          apply: async ({ content, hash }) => {
            const next = readJwtConfiguration(content, [...(tokens?.issuers ?? [])]);
            if (!jsonEqual(objectIn(next, "anonymous"), objectIn(configuration, "anonymous"))) {
              throw new Error("anonymous: Forbidden: changed from initial configuration file");
            }
            await issuers.replace(next);
            cache.clear();
            reloaded?.({ configuration: next, algorithms, file: { ...file, hash } });
          },
          succeeded: (hash) => {
            reloads?.reloaded(true);
            reloads?.configured(hash);
          },
          failed: () => reloads?.reloaded(false),
        })
      : undefined;
  return {
    authenticator: cache,
    close: () => {
      reloader?.stop();
      issuers.close();
    },
  };
}
