/** How kubelets are reached: what the `--kubelet-...` flags say. Plain data, the same in every process. */

/** PEM texts of what is shown to kubelets, and of who vouches for theirs; all may be absent. */
export interface KubeletTls {
  readonly cert?: string;
  readonly key?: string;
  /** Absent: the certificates of kubelets are not checked, as with the reference. */
  readonly ca?: string;
}

/** Where a node's status leaves a choice, and what holds where it is silent. */
export interface KubeletSettings {
  /** Types of addresses, the best first. */
  readonly addressTypes: readonly string[];
  /** For nodes that don't tell theirs. */
  readonly port: number;
  /** How long a connection may take. */
  readonly timeoutMs: number;
  /** Deviation: without TLS, as kubemark's kubelets serve; the reference has dropped that. */
  readonly isPlain?: boolean;
}

/** The reference's. */
export const DEFAULT_KUBELET_SETTINGS: KubeletSettings = {
  addressTypes: ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"],
  port: 10_250,
  timeoutMs: 5_000,
};
