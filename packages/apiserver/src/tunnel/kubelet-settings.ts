/** How kubelets are reached: the `--kubelet-...` flags. Plain data, the same in every process. */

/** The PEM client certificate and key for kubelets, and the CA that verifies them; all may be absent. */
export interface KubeletTls {
  readonly cert?: string;
  readonly key?: string;
  /** Absent: the certificates of kubelets are not checked, as with kube-apiserver. */
  readonly ca?: string;
}

/** Preferences and defaults for what a node's status leaves open. */
export interface KubeletSettings {
  /** Types of addresses, the best first. */
  readonly addressTypes: readonly string[];
  /** For nodes that don't report theirs. */
  readonly port: number;
  /** The dial timeout. */
  readonly timeoutMs: number;
  /** Deviation: without TLS, as kubemark's kubelets serve; kube-apiserver has dropped that. */
  readonly isPlain?: boolean;
}

/** kube-apiserver's. */
export const DEFAULT_KUBELET_SETTINGS: KubeletSettings = {
  addressTypes: ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"],
  port: 10_250,
  timeoutMs: 5_000,
};
