/** Builds the authenticator chain of one API server process from its settings. */

import { egressConnect } from "@quorate/apiserver";
import {
  type AuthenticationDependencies,
  openAuthentication,
  type RunningAuthentication,
} from "@quorate/auth";
import { ConfigurationMetrics, hashText } from "@quorate/config";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import { configurationSource } from "../configuration/configuration-source.ts";
import { AUTHENTICATION_CONFIG } from "../flags/oidc-flags.ts";
import type { ApiServerSettings } from "./api-server-settings.ts";

/** Reloads --authentication-config on change, if it is given. */
export function openAuthenticationOf(
  { access, egress, serverId }: ApiServerSettings,
  dependencies: Pick<AuthenticationDependencies, "stores" | "clock" | "log" | "tokens" | "reloaded">,
  metrics: MetricsRegistry,
): Promise<RunningAuthentication> {
  const settings = access?.authentication ?? {};
  const file = settings.jwt?.file;
  return openAuthentication(settings, {
    ...dependencies,
    serverId,
    connectInCluster: egressConnect(egress),
    source: file && configurationSource(AUTHENTICATION_CONFIG, file.path),
    reloads: file && new ConfigurationMetrics(metrics, "authentication", hashText(serverId ?? "")),
  });
}
