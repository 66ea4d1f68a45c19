/** A CRD for one case file, and the subject of its objects. */
import type { Fields, Script, Subject } from "../../src/cases.ts";

/** The schema of an object with any fields. */
export const ANY = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/** Defines `kind` with the schema `spec`; `version` has further fields of its one version. */
export function things(c: Script, kind: string, spec: Fields, version: Fields = {}): Subject {
  const [group, plural] = ["values-test.example.com", `${kind.toLowerCase()}s`];
  const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
  const versions = [{ name: "v1", served: true, storage: true, schema, ...version }];
  c.given({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: "Namespaced", names: { plural, kind }, versions },
  });
  return c.kind({ apiVersion: `${group}/v1`, kind, spec: {} });
}
