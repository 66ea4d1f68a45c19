/** Conversion of PodCertificateRequests, which before v1 can have a bare public key instead of a stub CSR. */
import { lookupTable } from "@quorate/base";
import type { PodCertificateRequest } from "@quorate/schema/api/certificates/v1";
import type { Conversion } from "../api-group.ts";
import { annotatedFields, withAnnotatedFields } from "../generic/annotated-fields.ts";

const KEY = "certificates.k8s.io/v1beta1-public-key";
const STORED = "certificates.k8s.io/v1";

/** The fields of a spec that v1 lacks, in base64. */
export type BareKey = { pkixPublicKey?: string; proofOfPossession?: string };

/** Those of a stored request. Clients of v1 can write the annotation, so it may hold anything. */
export function bareKeyOf({ metadata }: PodCertificateRequest): BareKey {
  const { pkixPublicKey, proofOfPossession } = annotatedFields(metadata, KEY);
  const bytes = (value: unknown) =>
    (typeof value === "string" && Buffer.from(value, "base64").toString("base64")) || undefined;
  return { pkixPublicKey: bytes(pkixPublicKey), proofOfPossession: bytes(proofOfPossession) };
}

const toV1: Conversion = (_schema, object) => {
  const { metadata, spec } = object as PodCertificateRequest;
  const { pkixPublicKey, proofOfPossession } = spec as BareKey;
  const fields = {
    pkixPublicKey: pkixPublicKey || undefined,
    proofOfPossession: proofOfPossession || undefined,
  };
  return { ...object, metadata: withAnnotatedFields(metadata, KEY, fields) };
};

const fromV1: Conversion = (_schema, object) => {
  const request = object as PodCertificateRequest;
  const spec = { ...request.spec, ...bareKeyOf(request) };
  return { ...object, metadata: withAnnotatedFields(request.metadata, KEY), spec };
};

/** By `Kind from to`. */
export const certificatesConversions: Record<string, Conversion> = lookupTable(
  Object.fromEntries(
    ["certificates.k8s.io/v1alpha1", "certificates.k8s.io/v1beta1"].flatMap((version) => [
      [`PodCertificateRequest ${version} ${STORED}`, toV1],
      [`PodCertificateRequest ${STORED} ${version}`, fromV1],
    ]),
  ),
);
