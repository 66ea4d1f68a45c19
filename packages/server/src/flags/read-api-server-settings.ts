/**
 * Turns the flags of `quorate serve` into ApiServerSettings. The reader of a configuration file is loaded
 * only if a flag names that file.
 */
import type { AdmissionSettings } from "@quorate/admission";
import type { MemberOptions } from "../member/member-options.ts";
import { readAccessSettings } from "./access-flags.ts";
import { ADMISSION_FLAG_NAMES } from "./admission-flags.ts";
import { readDiagnosticsSettings } from "./diagnostics-flags.ts";
import { kubeletSettingsOf } from "./kubelet-flags.ts";
import { proxySettingsOf } from "./proxy-flags.ts";
import { readServedApi } from "./read-served-api.ts";
import { requestLimits } from "./request-limits.ts";
import type { ServeFlags } from "./serve-flags.ts";
import { nodePortsOf, servingRulesOf } from "./serving-flags.ts";
import { shownFlags } from "./shown-flags.ts";

/** All but authentication, which needs the certificates that are generated later. Throws BAD_FLAGS. */
export async function readApiServerSettings(
  flags: ServeFlags,
  warn: (text: string) => void,
): Promise<MemberOptions["apiServer"]> {
  const { egressSelectorConfigFile: egress, tracingConfigFile: tracing } = flags;
  if (flags.auditLogPath === "-" && flags.apiWorkers > 1) {
    warn("with --api-workers, audit events above 4 KiB can interleave if stdout is a pipe: log to a file");
  }
  if (flags.admissionControl?.length === 0 && !flags.enableAdmissionPlugins && !flags.disableAdmissionPlugins)
    warn("--admission-control is empty, so no admission plugin runs: leave it out for the default ones");
  return {
    listen: { host: flags.bindAddress, port: flags.securePort },
    externalHost: flags.externalHostname ?? flags.advertiseAddress,
    diagnostics: await readDiagnosticsSettings(flags, shownFlags(flags)),
    access: await readAccessSettings(flags, warn),
    admission: await admissionOf(flags),
    rules: await servingRulesOf(flags, warn),
    ...(await readServedApi(flags, warn)),
    egress: egress
      ? await (await import("../configuration/egress-configuration.ts")).readEgressSettings(egress)
      : undefined,
    tracing: tracing
      ? await (await import("../configuration/tracing-configuration.ts")).readTracingSettings(tracing)
      : undefined,
    proxying: proxySettingsOf(flags),
    kubelets: kubeletSettingsOf(flags),
    serviceRanges: flags.serviceClusterIpRange,
    nodePorts: nodePortsOf(flags),
    // As in kube-apiserver, less than a second is 0: no expiry.
    eventTtlSeconds: Math.floor(flags.eventTtl / 1000),
    // Compat: to kube-apiserver it is a path, so `kubernetes.io` and `/kubernetes.io/` name the same keys.
    keyPrefix: flags.etcdPrefix.replace(/^\/?/, "/").replace(/\/+$/, ""),
    limits: requestLimits(flags),
    ...(flags.deprecatedApiLog && { deprecatedApiLog: flags.deprecatedApiLog }),
    servesPage: flags.ui,
  };
}

async function admissionOf(flags: ServeFlags): Promise<AdmissionSettings> {
  const isPlain = ADMISSION_FLAG_NAMES.every((name) => flags[name] === undefined);
  return isPlain
    ? {}
    : (await import("../configuration/admission-configuration.ts")).readAdmissionSettings(flags);
}
