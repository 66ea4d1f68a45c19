/** The kinds of the certificates.k8s.io API group. */

import { anyName } from "@quorate/schema";
import type { ApiGroup } from "../api-group.ts";
import { certificateRequestCells, clusterTrustBundleCells, podCertificateRequestCells } from "./columns.ts";
import { certificateStrategy } from "./strategy.ts";
import {
  validatePodCertificateRequest,
  validatePodCertificateRequestUpdate,
} from "./validation/pod-certificate-request.ts";
import { validatePodCertificateStatus } from "./validation/pod-certificate-status.ts";
import { validateCertificateRequest, validateCertificateSubresource } from "./validation/signing-request.ts";
import {
  trustBundleName,
  validateTrustBundle,
  validateTrustBundleUpdate,
} from "./validation/trust-bundle.ts";

/** The rules, columns and defaults of each kind. */
export const certificatesGroup: ApiGroup = {
  name: "certificates.k8s.io",
  kinds: {
    CertificateSigningRequest: {
      ...certificateStrategy,
      checkName: anyName,
      validate: validateCertificateRequest,
      validateUpdate: () => [],
      validateSubresource: (next, current, context) =>
        validateCertificateSubresource(next, current, context.subresource),
      columns: "Name/name Age SignerName Requestor RequestedDuration Condition",
      cells: certificateRequestCells,
    },
    ClusterTrustBundle: {
      checkNameOf: trustBundleName,
      validate: validateTrustBundle,
      validateUpdate: validateTrustBundleUpdate,
      columns: "Name/name SignerName",
      cells: clusterTrustBundleCells,
    },
    PodCertificateRequest: {
      statusResetsMetadata: true,
      validate: validatePodCertificateRequest,
      validateUpdate: validatePodCertificateRequestUpdate,
      validateSubresource: (next, current, { now }) =>
        validatePodCertificateStatus(next, current, Date.parse(now)),
      columns: "Name/name PodName ServiceAccountName NodeName SignerName State UnverifiedUserAnnotations",
      cells: podCertificateRequestCells,
    },
  },
};
