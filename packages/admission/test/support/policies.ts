/** Policies for tests, all about config maps. */
import type { JsonObject, KubernetesObject } from "@quorate/object";
import type { AdmissionFixture } from "./admission-fixture.ts";

const apiVersion = "admissionregistration.k8s.io/v1";

/** What a policy and its binding say beside what all of them do. */
export interface PolicyParts {
  readonly name?: string;
  readonly spec: object;
  readonly binding?: object;
}

const rule = { apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["configmaps"] };

/** Stores a policy with a binding of its name; it is in force at once. */
export async function enforce(
  fixture: AdmissionFixture,
  kind: "Mutating" | "Validating",
  { name = "p", spec, binding = {} }: PolicyParts,
): Promise<void> {
  const object = (suffix: string, own: object) =>
    ({
      apiVersion,
      kind: `${kind}AdmissionPolicy${suffix}`,
      metadata: { name },
      spec: own as unknown as JsonObject,
    }) satisfies KubernetesObject;
  const operations = kind === "Mutating" ? ["CREATE", "UPDATE"] : ["*"];
  const matchConstraints = { resourceRules: [{ ...rule, operations }] };
  await fixture.add(object("", { matchConstraints, ...spec }));
  const actions = kind === "Mutating" ? {} : { validationActions: ["Deny"] };
  await fixture.add(object("Binding", { policyName: name, ...actions, ...binding }));
}

/** A config map with these data. */
export function configMap(data: Record<string, string> = {}, metadata: object = {}): KubernetesObject {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c", ...metadata }, data };
}
