/**
 * Turns the flags of `quorate serve` into ApiServerSettings. The reader of a configuration file is loaded
 * only if a flag names that file.
 */
import type { AdmissionSettings } from "@quorate/admission";
import { CodedError } from "@quorate/base";
import type { MemberOptions } from "../member/member-options.ts";
import { readAccessSettings } from "./access-flags.ts";
import { ADMISSION_FLAG_NAMES } from "./admission-flags.ts";
import { kubeletSettingsOf } from "./kubelet-flags.ts";
import { proxySettingsOf } from "./proxy-flags.ts";
import { requestLimits } from "./request-limits.ts";
import type { ServeFlags } from "./serve-flags.ts";
import { nodePortsOf, servingRulesOf } from "./serving-flags.ts";

/** All but authentication, which needs the certificates that are generated later. Throws BAD_FLAGS. */
export async function readApiServerSettings(
  flags: ServeFlags,
  warn: (text: string) => void,
): Promise<MemberOptions["apiServer"]> {
  const { egressSelectorConfigFile: egress, tracingConfigFile: tracing, runtimeConfig } = flags;
  return {
    listen: { host: flags.bindAddress, port: flags.securePort },
    access: await readAccessSettings(flags),
    admission: await admissionOf(flags),
    rules: await servingRulesOf(flags, warn),
    runtimeConfig:
      runtimeConfig && (await import("./runtime-config.ts")).readRuntimeConfig(runtimeConfig, warn),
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
    eventTtlSeconds: Math.ceil(flags.eventTtl / 1000),
    // Compat: to kube-apiserver it is a path, so `kubernetes.io` and `/kubernetes.io/` name the same keys.
    keyPrefix: flags.etcdPrefix.replace(/^\/?/, "/").replace(/\/+$/, ""),
    limits: requestLimits(flags),
    servesPage: flags.ui,
    servesCbor: isCborOn(flags.featureGates, warn),
  };
}

async function admissionOf(flags: ServeFlags): Promise<AdmissionSettings> {
  const isPlain = ADMISSION_FLAG_NAMES.every((name) => flags[name] === undefined);
  return isPlain
    ? {}
    : (await import("../configuration/admission-configuration.ts")).readAdmissionSettings(flags);
}

/** The one feature gate that has an effect; its last value counts. Any other gets a warning. */
function isCborOn(gates: readonly string[], warn: (text: string) => void): boolean {
  let isOn = false;
  for (const gate of gates) {
    const [, name, value] = /^\s*(\w+)\s*=\s*(true|false)\s*$/i.exec(gate) ?? [];
    if (name === undefined) {
      throw new CodedError(
        "BAD_FLAGS",
        `--feature-gates must be like Name=true,Other=false, not ${JSON.stringify(gate)}`,
      );
    }
    if (name === "CBORServingAndStorage") isOn = value!.toLowerCase() === "true";
    else warn(`--feature-gates: ${name}=${value} has no effect: only CBORServingAndStorage can be set`);
  }
  return isOn;
}
