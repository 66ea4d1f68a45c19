/** Which group a member binds to the kubelet API, and what the operator must be told about that. */
import type { AccessSettings, TlsMaterial } from "@quorate/apiserver";
import { KUBELET_CLIENT, kubeletClientKind } from "@quorate/auth/kubelet-client";
import type { Log } from "@quorate/base";

interface KubeletClientOptions {
  readonly tls: TlsMaterial;
  readonly access?: AccessSettings;
  readonly log: Log;
}

/**
 * Undefined if the kubelet client certificate is the operator's own. A legacy certificate gets the binding
 * too: its replacement is reloaded without a restart.
 */
export function kubeletClientGroup({ tls, access, log }: KubeletClientOptions): string | undefined {
  const kind = tls.kubelet?.cert ? kubeletClientKind(tls.kubelet.cert) : "other";
  if (kind === "other") return undefined;
  const { user, group } = KUBELET_CLIENT;
  const authorizers = access?.authorization?.authorizers;
  if (kind === "legacy") {
    log(
      "warn",
      "the kubelet client certificate is in system:masters and can't be replaced without the CA key: " +
        `run "quorate certs" again where that key is, and copy pki/${user}.crt and .key to this member`,
    );
  } else if (authorizers && !authorizers.some(({ type }) => type === "RBAC" || type === "AlwaysAllow")) {
    log(
      "warn",
      `RBAC is off: for logs, exec and port-forward, your authorizer must allow the group ${group} ` +
        "all verbs on nodes/proxy",
    );
  }
  return group;
}
