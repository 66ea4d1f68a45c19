/** A CRD with two versions, and its conversion and mutating webhooks, which this process serves. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";
import { run } from "../rig/command.ts";
import { sandboxPath } from "../rig/machine.ts";
import { GATEWAY } from "../rig/sandbox.ts";

const PORT = 8443;

interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request: {
    readonly uid: string;
    readonly desiredAPIVersion: string;
    readonly objects: readonly { readonly spec: { readonly size?: number; readonly replicas?: number } }[];
  };
}

/** `spec.size` of v1 is `spec.replicas` in v2. */
function convert({ objects, desiredAPIVersion: apiVersion }: Review["request"]): object {
  const field = apiVersion.endsWith("/v1") ? "size" : "replicas";
  const convertedObjects = objects.map(({ spec: { size, replicas, ...others }, ...object }) => ({
    ...object,
    apiVersion,
    spec: { ...others, [field]: size ?? replicas },
  }));
  return { result: { status: "Success" }, convertedObjects };
}

const MUTATION = {
  allowed: true,
  patchType: "JSONPatch",
  patch: btoa(JSON.stringify([{ op: "add", path: "/spec/admitted", value: true }])),
};

function manifest(caBundle: string): string {
  const client = (path: string) => JSON.stringify({ url: `https://${GATEWAY}:${PORT}/${path}`, caBundle });
  const schema = "{openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}";
  return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: ${client("convert")}}
  versions:
  - {name: v1, served: true, storage: true, schema: ${schema}}
  - {name: v2, served: true, storage: false, schema: ${schema}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: widgets}
webhooks:
- name: widgets.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: ${client("mutate")}
  rules: [{apiGroups: [example.com], apiVersions: [v1], resources: [widgets], operations: [CREATE]}]
`;
}

/** Returns the manifest of the CRD and the webhook configuration. New Widgets get `spec.admitted`. */
export async function startWebhooks(): Promise<string> {
  const [cert, key] = [sandboxPath("state/webhook.crt"), sandboxPath("state/webhook.key")];
  await run([
    "openssl",
    ..."req -x509 -noenc -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=webhook".split(" "),
    ...["-addext", `subjectAltName=IP:${GATEWAY}`, "-out", cert, "-keyout", key],
  ]);
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (incoming, outgoing) => {
    const respond = (review: unknown) => {
      const { apiVersion, kind, request } = review as Review;
      const response = { uid: request.uid, ...(kind === "ConversionReview" ? convert(request) : MUTATION) };
      outgoing.setHeader("content-type", "application/json");
      outgoing.end(JSON.stringify({ apiVersion, kind, response }));
    };
    json(incoming).then(respond, () => outgoing.destroy());
  });
  await once(server.listen(PORT, GATEWAY).unref(), "listening");
  return manifest(readFileSync(cert, "base64"));
}
