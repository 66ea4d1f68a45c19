/**
 * The ClusterRoleBinding that lets members use the kubelet API: kubelets authorize their clients through the
 * API server. Every member ensures it itself, because during a rolling upgrade the leader may run a version
 * that does not create it.
 */
import type { KubernetesObject } from "@quorate/object";
import type { ControllerContext } from "../controller.ts";
import { Periodic } from "../periodic.ts";
import { reconcileBootstrap } from "./reconcile-bootstrap.ts";

const RBAC = "rbac.authorization.k8s.io";
const NAME = "quorate:kubelet-clients";
const INTERVAL_MS = 60_000;

function bindingOf(group: string): KubernetesObject {
  return {
    kind: "ClusterRoleBinding",
    apiVersion: `${RBAC}/v1`,
    metadata: { name: NAME, annotations: { "rbac.authorization.kubernetes.io/autoupdate": "true" } },
    subjects: [{ kind: "Group", apiGroup: RBAC, name: group }],
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "system:kubelet-api-admin" },
  };
}

async function ensureBinding({ stores, schema, clock }: ControllerContext, group: string): Promise<void> {
  if (!schema.findResource(RBAC, "v1", "clusterrolebindings")) return;
  await reconcileBootstrap(stores.store(RBAC, "clusterrolebindings"), clock, bindingOf(group));
}

/** Binds `group` to `system:kubelet-api-admin` at its start, and restores the binding every minute. */
export function kubeletClientBinding(context: ControllerContext, group: string): Periodic {
  const { clock, log } = context;
  const run = () => ensureBinding(context, group);
  return new Periodic({ name: "kubelet-client-binding", clock, log, intervalMs: INTERVAL_MS, run });
}
