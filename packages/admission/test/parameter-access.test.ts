import { allowing } from "./support/admission-fixture.ts";
import { enforce } from "./support/policies.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const jane = { name: "jane", uid: "", groups: ["dev"], extra: {} };
const apiVersion = "admissionregistration.k8s.io/v1";

test(
  "who writes a policy or a binding must be allowed to read its parameters",
  withFixture(
    async (t, fixture) => {
      const policy = (kind: string) => ({
        apiVersion,
        kind: "ValidatingAdmissionPolicy",
        metadata: { name: "p" },
        spec: { paramKind: { apiVersion: "v1", kind } },
      });
      await fixture.admit(policy("ConfigMap"), { user: jane });
      const refusal = await rejectionOf(t, () => fixture.admit(policy("Secret"), { user: jane }));
      t.is(refusal.code, 422);
      t.regex(
        refusal.message,
        /spec.paramKind: Forbidden: user &\{jane {2}\[dev\] map\[\]\} must have "get"/,
      );
      await fixture.admit(policy("Secret"));
      const { paramKind } = policy("ConfigMap").spec;
      await enforce(fixture, "Validating", { spec: { paramKind, validations: [{ expression: "true" }] } });
      const binding = (name: string) => ({
        apiVersion,
        kind: "ValidatingAdmissionPolicyBinding",
        metadata: { name: "b" },
        spec: { policyName: "p", paramRef: { name, namespace: "default" } },
      });
      await fixture.admit(binding("limits"), { user: jane });
      const other = await rejectionOf(t, () => fixture.admit(binding("other"), { user: jane }));
      t.regex(other.message, /spec.paramRef: Forbidden: .* does not have "get" permission on the object/);
    },
    { authorizer: allowing("get configmaps *", "get configmaps limits") },
  ),
);
