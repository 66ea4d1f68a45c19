/** The kubelet client flags of `quorate serve`, with kube-apiserver's names and defaults. */

import { resolve } from "node:path";
import {
  DEFAULT_KUBELET_SETTINGS as DEFAULTS,
  type KubeletSettings,
} from "@quorate/apiserver/kubelet-settings";
import { CodedError } from "@quorate/base";
import type { KeyPairFiles } from "@quorate/cluster-pki/read-pem";
import type { KubeletFiles } from "../member/member-options.ts";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, duration, list, port } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface KubeletFlags {
  readonly kubeletClientCertificate?: string;
  readonly kubeletClientKey?: string;
  readonly kubeletCertificateAuthority?: string;
  readonly kubeletPreferredAddressTypes: string[];
  readonly kubeletHttps?: boolean;
  readonly kubeletPort: number;
  readonly kubeletTimeout: number;
  readonly egressSelectorConfigFile?: string;
}

/** By default every type that there is. */
const ADDRESS_TYPES = DEFAULTS.addressTypes;

/** Listed under a heading of their own. */
export const KUBELET_FLAGS: readonly FlagRow[] = [
  ["--kubelet-client-certificate <file>", "client certificate for mTLS to kubelets (default: generated)"],
  ["--kubelet-client-key <file>", "private key of --kubelet-client-certificate"],
  [
    "--kubelet-certificate-authority <file>",
    "CA bundle that verifies kubelets (default: they are not verified)",
  ],
  ["--kubelet-preferred-address-types <types>", "node address types, preferred first", list, ADDRESS_TYPES],
  ["--kubelet-https [boolean]", "false: plain HTTP, for kubemark's kubelets", boolean, true],
  ["--kubelet-port <port>", "kubelet port of nodes that report none", port, DEFAULTS.port],
  ["--egress-selector-config-file <file>", "proxy to nodes, pods and services (EgressSelectorConfiguration)"],
  ["--kubelet-timeout <duration>", "timeout for connecting to a kubelet", duration, DEFAULTS.timeoutMs],
];

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/**
 * `own` is the generated certificate, used if no other is given. Throws BAD_FLAGS that names flag and fix.
 */
export function kubeletFilesOf(flags: KubeletFlags, own: KeyPairFiles | undefined): KubeletFiles {
  const { kubeletClientCertificate: certificate, kubeletClientKey: key } = flags;
  if ((certificate === undefined) !== (key === undefined)) {
    const [given, missing] = certificate
      ? ["--kubelet-client-certificate", "--kubelet-client-key"]
      : ["--kubelet-client-key", "--kubelet-client-certificate"];
    fail(`${given} needs ${missing} beside it: give both, or none`);
  }
  const authority = flags.kubeletCertificateAuthority;
  return {
    client: certificate ? { certFile: resolve(certificate), keyFile: resolve(key!) } : own,
    caFile: authority ? resolve(authority) : undefined,
  };
}

/** Throws BAD_FLAGS for an unknown address type, and for a CA without TLS. */
export function kubeletSettingsOf(flags: KubeletFlags): KubeletSettings {
  const isPlain = flags.kubeletHttps === false;
  if (isPlain && flags.kubeletCertificateAuthority) {
    fail("--kubelet-certificate-authority checks nothing with --kubelet-https=false: leave one out");
  }
  const unknown = flags.kubeletPreferredAddressTypes.find((type) => !ADDRESS_TYPES.includes(type));
  if (unknown !== undefined) {
    fail(
      `--kubelet-preferred-address-types names "${unknown}", which is none of ${ADDRESS_TYPES.join(", ")}`,
    );
  }
  return {
    addressTypes: flags.kubeletPreferredAddressTypes,
    isPlain,
    port: flags.kubeletPort,
    timeoutMs: flags.kubeletTimeout,
  };
}
