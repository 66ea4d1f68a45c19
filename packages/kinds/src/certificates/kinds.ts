/** The kinds of the certificates.k8s.io API group. */
import { anyName } from "@quorate/schema";
import type {
  CertificateSigningRequest,
  ClusterTrustBundle,
  PodCertificateRequest,
} from "@quorate/schema/api/certificates/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { certificateRequestCells, clusterTrustBundleCells, podCertificateRequestCells } from "./columns.ts";
import { certificatesConversions } from "./conversion.ts";
import { certificateStrategy } from "./strategy.ts";
import {
  validatePodCertificateRequest,
  validatePodCertificateRequestUpdate,
} from "./validation/pod-certificate-request.ts";
import { validatePodCertificateStatus } from "./validation/pod-certificate-status.ts";
import { validateCertificateRequest, validateCertificateSubresource } from "./validation/signing-request.ts";
import { trustBundleName, validateTrustBundle } from "./validation/trust-bundle.ts";

/** The rules, columns and defaults of each kind. */
export const certificatesGroup: ApiGroup = {
  name: "certificates.k8s.io",
  kinds: {
    CertificateSigningRequest: defineKind<CertificateSigningRequest>({
      ...certificateStrategy,
      checkName: anyName,
      validate: validateCertificateRequest,
      // The strategy has restored spec and status.
      validateUpdate: () => [],
      validateSubresource: validateCertificateSubresource,
      columns: "Name/name Age SignerName Requestor RequestedDuration Condition",
      cells: certificateRequestCells,
    }),
    ClusterTrustBundle: defineKind<ClusterTrustBundle>({
      generationOf: ["spec"],
      generationSince: "CertificateGenerations",
      checkNameOf: trustBundleName,
      checksNameOnUpdate: true,
      ...onCreateAndUpdate(validateTrustBundle),
      columns: "Name/name SignerName",
      cells: clusterTrustBundleCells,
    }),
    PodCertificateRequest: defineKind<PodCertificateRequest>({
      generationOf: [],
      generationSince: "CertificateGenerations",
      statusResetsMetadata: true,
      validate: validatePodCertificateRequest,
      validateUpdate: validatePodCertificateRequestUpdate,
      validateStatus: (next, current, { now, gates }) =>
        validatePodCertificateStatus(next, current, Date.parse(now), gates),
      columns: "Name/name PodName ServiceAccountName NodeName SignerName State UnverifiedUserAnnotations",
      cells: podCertificateRequestCells,
    }),
  },
  conversions: certificatesConversions,
};
