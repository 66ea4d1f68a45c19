/** PodCertificateRequests: the proof of possession, and what a signer may write. */

import { generateKeyPairSync } from "node:crypto";
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import {
  type CertificateOptions,
  certificate,
  ecKeys,
  extension,
  KEYS,
  name,
  request,
  sequence,
  tlv,
  withBadSignature,
} from "@quorate/pki/testing";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { strategyFor } from "../src/strategy-for.ts";

const strategy = strategyFor(
  builtinSchema().findResource("certificates.k8s.io", "v1", "podcertificaterequests")!,
);
const NOW = Date.parse("2030-01-01T00:00:00Z");
const HOUR = 3_600_000;
const time = (ms: number) => new Date(ms).toISOString().replace(".000", "");
const context = {
  namespace: "a",
  subresource: "",
  now: time(NOW),
  userName: "u",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
} as const;
const stub = (der: Buffer) => ({ stubPKCS10Request: der.toString("base64") });
const STUB = stub(request(name()));

function objectOf(spec: JsonObject, status: JsonObject = {}): KubernetesObject {
  const names = { podName: "p", serviceAccountName: "s", nodeName: "n", signerName: "example.com/a" };
  const uids = { podUID: "1", serviceAccountUID: "2", nodeUID: "3" };
  return {
    kind: "PodCertificateRequest",
    apiVersion: "certificates.k8s.io/v1",
    metadata: { name: "r", namespace: "a", resourceVersion: "1" },
    spec: { ...names, ...uids, maxExpirationSeconds: 86_400, ...spec },
    status,
  };
}

const texts = (errors: { field: string; detail?: string }[]) =>
  errors.map((one) => `${one.field}: ${one.detail}`).join();
const created = (spec: JsonObject) => texts(strategy.validateCreate(objectOf(spec), context));
const written = (status: JsonObject, stored: JsonObject = {}, spec: JsonObject = STUB) =>
  texts(
    strategy.validateUpdate(objectOf(spec, status), objectOf(spec, stored), {
      ...context,
      subresource: "status",
    }),
  );
const outcome = (type: string) => ({
  conditions: [{ type, status: "True", reason: "R", lastTransitionTime: time(NOW) }],
});

function issued(options: CertificateOptions = {}): JsonObject {
  const { notBeforeMs = NOW, notAfterMs = NOW + 2 * HOUR } = options;
  const certificateChain = certificate(name(), { keys: KEYS, ...options, notBeforeMs, notAfterMs }).pem;
  const times = {
    notBefore: time(notBeforeMs),
    notAfter: time(notAfterMs),
    beginRefreshAt: time(NOW + HOUR),
  };
  return { ...outcome("Issued"), certificateChain, ...times };
}

test("a new request proves that its sender holds a key of a supported type", (t) => {
  t.is(created(STUB), "");
  t.is(created(stub(request(name(), generateKeyPairSync("ed25519")))), "");
  t.is(created(stub(withBadSignature(request(name())))), "spec.stubPKCS10Request: invalid signature");
  t.is(created(stub(Buffer.from("abc"))), "spec.stubPKCS10Request: must be a valid PKCS#10 CSR");
  t.regex(created(stub(request(name(), ecKeys("secp224r1")))), /must use curve/);
  t.regex(created({}), /^spec: exactly one of/);
  t.regex(created({ ...STUB, podUID: "", maxExpirationSeconds: 60 }), /podUID.*\[3600, 7862400\]/);
});

test("an issued certificate is for the requested key and lifetime", (t) => {
  t.is(written(issued()), "");
  t.regex(written(issued({ keys: ecKeys() })), /not issued to the requested public key/);
  t.regex(written(issued({ notAfterMs: NOW + 25 * HOUR })), /<= spec.maxExpirationSeconds/);
  t.regex(written(issued({ notBeforeMs: NOW - HOUR })), /within 5 minutes/);
  t.regex(written({ ...issued(), beginRefreshAt: time(NOW) }), /10 minutes after/);
  t.regex(written(issued({ extensions: [extension("551d11", sequence(tlv(0x82, "a..b")))] })), /'\.\.'/);
  t.regex(written(outcome("Issued")), /at least one certificate/);
});

test("the status is written once", (t) => {
  t.is(written(outcome("Denied")), "");
  t.regex(written(issued(), outcome("Denied")), /^status: immutable after/);
  t.regex(written({ ...issued(), ...outcome("Failed") }), /must be empty when denying/);
  t.regex(written({ certificateChain: "x" }), /immutable unless/);
});

test("a stored request that is invalid can be labelled and denied, but not changed or issued", (t) => {
  const spec = stub(Buffer.from("abc"));
  const labelled = objectOf(spec);
  labelled.metadata.labels = { a: "b" };
  t.deepEqual(strategy.validateUpdate(labelled, objectOf(spec), context), []);
  t.is(written(outcome("Denied"), {}, spec), "");
  t.regex(written(issued(), {}, spec), /valid PKCS#10/);
  t.is(texts(strategy.validateUpdate(objectOf(STUB), objectOf(spec), context)), "spec: field is immutable");
});
