/** Warnings of ServiceAccounts. */

import { hasField } from "@quorate/object";
import type { Warnings } from "../../generic/warnings.ts";

const MOUNTABLE = "kubernetes.io/enforce-mountable-secrets";

/** Warns when the deprecated enforce-mountable-secrets annotation is added. */
export const serviceAccountWarnings: Warnings = (account, current) => {
  const isNew =
    hasField(account.metadata.annotations, MOUNTABLE) && !hasField(current?.metadata.annotations, MOUNTABLE);
  const advice = "prefer separate namespaces to isolate access to mounted secrets";
  return isNew ? [`metadata.annotations[${MOUNTABLE}]: deprecated in v1.32+; ${advice}`] : [];
};
