/** Printer columns of CertificateSigningRequests, PodCertificateRequests and ClusterTrustBundles. */
import { humanDuration } from "@quorate/object";
import type {
  CertificateSigningRequest,
  ClusterTrustBundle,
  PodCertificateRequest,
} from "@quorate/schema/api/certificates/v1";
import { ageCell, type CellPrinter, formatLabels, nameOf } from "../generic/columns.ts";

/** The cells of a CertificateSigningRequest, in the order of its columns. */
export const certificateRequestCells: CellPrinter<CertificateSigningRequest> = (request, nowMs) => {
  const { signerName, username = "", expirationSeconds } = request.spec;
  return [
    nameOf(request),
    ageCell(request, nowMs),
    signerName || "<none>",
    username,
    expirationSeconds === undefined ? "<none>" : humanDuration(expirationSeconds * 1000),
    requestState(request),
  ];
};

function requestState({ status }: CertificateSigningRequest): string {
  const types = new Set(status.conditions?.map(({ type }) => type));
  let state = types.has("Denied") ? "Denied" : types.has("Approved") ? "Approved" : "Pending";
  if (types.has("Failed")) state += ",Failed";
  if (status.certificate) state += ",Issued";
  return state;
}

/** The cells of a ClusterTrustBundle, in the order of its columns. */
export const clusterTrustBundleCells: CellPrinter<ClusterTrustBundle> = (bundle) => [
  nameOf(bundle),
  bundle.spec.signerName || "<none>",
];

/** The cells of a PodCertificateRequest, in the order of its columns. */
export const podCertificateRequestCells: CellPrinter<PodCertificateRequest> = (request) => {
  const { spec, status } = request;
  const outcome = status.conditions?.findLast(({ type }) => ["Issued", "Denied", "Failed"].includes(type));
  return [
    nameOf(request),
    spec.podName,
    spec.serviceAccountName,
    spec.nodeName,
    spec.signerName,
    outcome?.type ?? "Pending",
    formatLabels(spec.unverifiedUserAnnotations ?? {}),
  ];
};
