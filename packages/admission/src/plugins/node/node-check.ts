/** The signature that the checks of the NodeRestriction plugin share. */

import type { Authorizer } from "@quorate/auth";
import type { FeatureGates } from "@quorate/base/feature-gates";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionRequest } from "../../admission.ts";

/** The dependencies of the checks. */
export interface NodeCheckDependencies {
  readonly objects: ObjectLookup;
  readonly authorizer: Authorizer;
  readonly gates: FeatureGates;
}

/** Throws a 403 unless the node may write this. */
export type NodeCheck = (
  node: string,
  request: AdmissionRequest,
  dependencies: NodeCheckDependencies,
) => void | Promise<void>;
