/** Who is known to one process that serves the API, by its settings. */

import { egressConnect, type HostMetrics } from "@quorate/apiserver";
import { type AuthenticationGround, openAuthentication, type RunningAuthentication } from "@quorate/auth";
import { ConfigurationMetrics, hashText } from "@quorate/config";
import { configurationSource } from "../configuration/configuration-source.ts";
import { AUTHENTICATION_CONFIG } from "../flags/oidc-flags.ts";
import type { FrontDoorSettings } from "./front-door-settings.ts";

/** Follows the file of --authentication-config, where there is one. */
export function openAuthenticationOf(
  { access, egress, serverId }: FrontDoorSettings,
  ground: Pick<AuthenticationGround, "stores" | "clock" | "log" | "tokens">,
  metrics: HostMetrics,
): Promise<RunningAuthentication> {
  const settings = access?.authentication ?? {};
  const file = settings.jwt?.file;
  return openAuthentication(settings, {
    ...ground,
    serverId,
    connectInCluster: egressConnect(egress),
    source: file && configurationSource(AUTHENTICATION_CONFIG, file.path),
    reloads: file && new ConfigurationMetrics(metrics.meter, "authentication", hashText(serverId ?? "")),
  });
}
