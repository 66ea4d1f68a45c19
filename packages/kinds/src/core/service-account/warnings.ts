/** Warnings of ServiceAccounts. */
import type { ServiceAccount } from "@quorate/schema/api/core/v1";
import type { Warnings } from "../../generic/warnings.ts";

const MOUNTABLE = "kubernetes.io/enforce-mountable-secrets";

/** Warns when the deprecated enforce-mountable-secrets annotation is added. */
export const serviceAccountWarnings: Warnings<ServiceAccount> = ({ metadata }, current) => {
  if (metadata.annotations?.[MOUNTABLE] === undefined) return [];
  if (current?.metadata.annotations?.[MOUNTABLE] !== undefined) return [];
  const advice = "prefer separate namespaces to isolate access to mounted secrets";
  return [`metadata.annotations[${MOUNTABLE}]: deprecated in v1.32+; ${advice}`];
};
