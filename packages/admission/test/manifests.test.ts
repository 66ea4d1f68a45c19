import { builtinSchema } from "@quorate/kinds";
import { type ManifestDocument, readManifests } from "../src/manifests/read-manifests.ts";
import { MANIFEST_KINDS } from "../src/manifests/static-manifests.ts";
import { configMap, enforce } from "./support/policies.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const apiVersion = "admissionregistration.k8s.io/v1";
const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] }];

const policy = (name: string, more: object = {}) => ({
  apiVersion,
  kind: "ValidatingAdmissionPolicy",
  metadata: { name },
  spec: {
    matchConstraints: { resourceRules },
    validations: [{ expression: "object.metadata.name != 'kept'", message: "kept" }],
    ...more,
  },
});
const binding = (policyName: string, more: object = {}) => ({
  apiVersion,
  kind: "ValidatingAdmissionPolicyBinding",
  metadata: { name: "b.static.k8s.io" },
  spec: { policyName, validationActions: ["Deny"], ...more },
});

const documents = (...contents: unknown[]): ManifestDocument[] =>
  contents.map((content) => ({ file: "rules.yaml", content }));

test(
  "policies from files hold for everything, also for policies",
  withFixture(
    async (t, fixture) => {
      t.regex((await rejectionOf(t, () => fixture.admit(configMap({}, { name: "kept" })))).message, /kept$/);
      await fixture.admit(configMap());
      await enforce(fixture, "Validating", {
        name: "stored",
        spec: { validations: [{ expression: "true" }] },
      });
      const stored = policy("kept");
      t.regex((await rejectionOf(t, () => fixture.admit(stored as never))).message, /'p.static.k8s.io' with/);
    },
    {
      manifests: {
        ValidatingAdmissionPolicy: {
          stamp: async () => "",
          read: async () => {
            const items = [policy("p.static.k8s.io"), binding("p.static.k8s.io")];
            return { content: documents({ apiVersion: "v1", kind: "List", items }, null), hash: "sha256:1" };
          },
        },
      },
    },
  ),
);

test("a file that can't be used says why", (t) => {
  const schema = builtinSchema();
  const problem = (...contents: unknown[]) =>
    t.throws(() => readManifests(schema, MANIFEST_KINDS.ValidatingAdmissionPolicy, documents(...contents), 0))
      .message;
  t.is(problem(policy("p")), 'rules.yaml: metadata.name "p" must end with ".static.k8s.io"');
  t.regex(problem({ apiVersion: "v1", kind: "Pod" }), /^rules.yaml: expected ValidatingAdmissionPolicy or/);
  const name = "p.static.k8s.io";
  t.regex(problem(policy(name), policy(name)), /is in rules.yaml already$/);
  t.regex(problem(policy(name, { validation: [] })), /unknown field "spec.validation"$/);
  t.regex(
    problem(policy(name, { validations: [{ expression: "1" }] })),
    /must evaluate to bool but got int$/,
  );
  t.regex(problem(policy(name, { paramKind: {} })), /spec.paramKind is not supported in files$/);
  t.regex(problem(binding("q.static.k8s.io")), /"q.static.k8s.io" names no policy of the same directory$/);
});
