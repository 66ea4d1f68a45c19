/**
 * The API aggregation and proxy flags of `quorate serve`. Names and defaults are kube-apiserver's, where it
 * has them.
 */
import type { ProxySettings } from "@quorate/apiserver";
import { CodedError } from "@quorate/base";
import type { KeyPairFiles } from "@quorate/cluster-pki/read-pem";
import type { FlagRow } from "./flag-rows.ts";
import { boolean } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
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
    "client certificate for mTLS to aggregated API servers (default: generated)",
  ],
  ["--proxy-client-key-file <file>", "private key of --proxy-client-cert-file"],
  [
    "--enable-aggregator-routing [boolean]",
    "route to aggregated API servers and webhooks by endpoint IP; cluster IPs need a kube-proxy here",
    boolean,
    false,
  ],
  [
    "--aggregator-reject-forwarding-redirect [boolean]",
    "reject redirects from aggregated API servers",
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

/**
 * Throws BAD_FLAGS where one of the two files is missing. `own` is the generated certificate, used if no
 * other is given.
 */
export function proxyClientOf(flags: ProxyFlags, own: KeyPairFiles | undefined): KeyPairFiles | undefined {
  const { proxyClientCertFile: certFile, proxyClientKeyFile: keyFile } = flags;
  if (certFile !== undefined && keyFile !== undefined) return { certFile, keyFile };
  if (certFile === undefined && keyFile === undefined) return own;
  throw new CodedError(
    "BAD_FLAGS",
    "--proxy-client-cert-file and --proxy-client-key-file belong together: give both, or none",
  );
}

/** The proxy settings other than the certificate. */
export function proxySettingsOf(flags: ProxyFlags): ProxySettings {
  return {
    toEndpoints: flags.enableAggregatorRouting,
    refusesRedirects: flags.aggregatorRejectForwardingRedirect,
    reachesLoopback: flags.proxyToLoopback,
    reachesLoopbackKubelets: flags.proxyToLoopbackKubelets,
    throughKubelets: flags.proxyThroughKubelets,
  };
}
