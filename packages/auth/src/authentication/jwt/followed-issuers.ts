/** The configured issuers of tokens, followed through their file, with a memory for what was checked. */

import { FollowedFile } from "@quorate/config";
import { jsonEqual, objectIn } from "@quorate/object";
import type { JwtSettings } from "../authentication-settings.ts";
import type { AuthenticationGround } from "../open-authentication.ts";
import type { TokenAuthenticator } from "../token-authenticator.ts";
import { TokenCache } from "../token-cache.ts";
import { JwtAuthenticators } from "./jwt-authenticators.ts";
import { readJwtConfiguration } from "./jwt-configuration.ts";
import { JwtMetrics } from "./jwt-metrics.ts";

/** As long as the reference remembers whose a token is. */
const REMEMBERED_MS = 10_000;

/** Issuers that are asked until `close`. */
export interface RunningIssuers {
  readonly authenticator: TokenAuthenticator;
  close(): void;
}

/** Begins to look for their keys. */
export function followIssuers(
  { configuration, algorithms, file }: JwtSettings,
  { clock, log, tokens, serverId = "", source, reloads, connectInCluster }: AuthenticationGround,
): RunningIssuers {
  const metrics = new JwtMetrics(serverId);
  const issuers = new JwtAuthenticators(configuration, { clock, log, algorithms, metrics, connectInCluster });
  const cache = new TokenCache(issuers, clock, { successMs: REMEMBERED_MS, unknownMs: 0 });
  if (file) reloads?.configured(file.hash);
  const followed =
    file && source
      ? new FollowedFile({
          clock,
          log,
          name: "--authentication-config",
          source,
          hash: file.hash,
          apply: async ({ content }) => {
            const next = readJwtConfiguration(content, [...(tokens?.issuers ?? [])]);
            if (!jsonEqual(objectIn(next, "anonymous"), objectIn(configuration, "anonymous"))) {
              throw new Error("anonymous: Forbidden: changed from initial configuration file");
            }
            await issuers.replace(next);
            cache.clear();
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
      followed?.stop();
      issuers.close();
    },
  };
}
