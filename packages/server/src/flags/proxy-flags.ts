/**
 * The flags of `quorate serve` that say how requests are forwarded: to API servers behind this one, and to
 * pods and services. Names and defaults are kube-apiserver's, where it has them.
 */
import type { ProxySettings } from "@quorate/apiserver";
import { CodedError } from "@quorate/base";
import type { KeyPairFiles } from "@quorate/cluster-pki/read-pem";
import type { FlagRow } from "./flag-rows.ts";
import { boolean } from "./flag-values.ts";

/** What commander hands over. */
export interface ProxyFlags {
  readonly proxyClientCertFile?: string;
  readonly proxyClientKeyFile?: string;
  readonly enableAggregatorRouting: boolean;
  readonly aggregatorRejectForwardingRedirect: boolean;
  readonly proxyToLoopback: boolean;
  readonly proxyToLoopbackKubelets: boolean;
  readonly proxyThroughKubelets: boolean;
}

/** Listed under a heading of their own. */
export const PROXY_FLAGS: readonly FlagRow[] = [
  [
    "--proxy-client-cert-file <file>",
    "certificate to show to API servers behind this one (default: made in the data directory)",
  ],
  ["--proxy-client-key-file <file>", "its private key"],
  [
    "--enable-aggregator-routing [boolean]",
    "reach API servers and webhooks at their endpoints: cluster IPs lead nowhere without a kube-proxy here",
    boolean,
    false,
  ],
  [
    "--aggregator-reject-forwarding-redirect [boolean]",
    "whether API servers may not send clients elsewhere",
    boolean,
    true,
  ],
  [
    "--proxy-to-loopback [boolean]",
    "let the proxy subresource reach pods and nodes at addresses of this machine, for tests",
    boolean,
    false,
  ],
  [
    "--proxy-to-loopback-kubelets [boolean]",
    "let nodes/proxy reach kubelets at loopback addresses, as those of `quorate node` are",
    boolean,
    false,
  ],
  [
    "--proxy-through-kubelets [boolean]",
    "reach pods through their kubelets, where members are not in the pods' network",
    boolean,
    false,
  ],
];

/** Throws BAD_FLAGS where one of the two files is missing. `own` is shown where none is given. */
export function proxyClientOf(flags: ProxyFlags, own: KeyPairFiles | undefined): KeyPairFiles | undefined {
  const { proxyClientCertFile: certFile, proxyClientKeyFile: keyFile } = flags;
  if (certFile !== undefined && keyFile !== undefined) return { certFile, keyFile };
  if (certFile === undefined && keyFile === undefined) return own;
  throw new CodedError(
    "BAD_FLAGS",
    "--proxy-client-cert-file and --proxy-client-key-file belong together: give both, or none",
  );
}

/** What the flags say beside the certificate. */
export function proxySettingsOf(flags: ProxyFlags): ProxySettings {
  return {
    toEndpoints: flags.enableAggregatorRouting,
    refusesRedirects: flags.aggregatorRejectForwardingRedirect,
    reachesLoopback: flags.proxyToLoopback,
    reachesLoopbackKubelets: flags.proxyToLoopbackKubelets,
    throughKubelets: flags.proxyThroughKubelets,
  };
}
