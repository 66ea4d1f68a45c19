import { internalError } from "@quorate/object";
import { defineDials } from "./support/define-dials.ts";
import { configMap, enforce } from "./support/policies.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const short = {
  expression: "object.data.size() < 2",
  messageExpression: "'at most 1, not ' + string(object.data.size())",
};

test(
  "a policy refuses what its expressions say no to, in their words",
  withFixture(async (t, fixture) => {
    await enforce(fixture, "Validating", { name: "few", spec: { validations: [short] } });
    await fixture.admit(configMap({ a: "1" }));
    const refusal = await rejectionOf(t, () => fixture.admit(configMap({ a: "1", b: "2" })));
    t.is(refusal.code, 422);
    const text = "ValidatingAdmissionPolicy 'few' with binding 'few' denied request: at most 1, not 2";
    t.is(refusal.message, `configmaps "c" is forbidden: ${text}`);
    t.deepEqual(refusal.causes, [{ message: text }]);
  }),
);

test(
  "a binding says what follows: a warning, a note in the audit log, nothing",
  withFixture(async (t, fixture) => {
    const validations = [{ expression: "true" }, { expression: "false", message: "never" }];
    const auditAnnotations = [{ key: "keys", valueExpression: "string(object.data.size())" }];
    const binding = { validationActions: ["Warn", "Audit"] };
    await enforce(fixture, "Validating", { spec: { validations, auditAnnotations }, binding });
    const notes = new Map<string, string>();
    const annotate = (key: string, value: string) => void notes.set(key, value);
    await fixture.admit(configMap({ a: "1" }), { annotate });
    t.deepEqual(fixture.warnings, [
      "Validation failed for ValidatingAdmissionPolicy 'p' with binding 'p': never",
    ]);
    t.is(notes.get("p/keys"), "1");
    t.deepEqual(JSON.parse(notes.get("validation.policy.admission.k8s.io/validation_failure")!), [
      {
        message: "never",
        policy: "p",
        binding: "p",
        expressionIndex: 1,
        validationActions: ["Warn", "Audit"],
      },
    ]);
  }),
);

test(
  "an expression that fails counts as the failure policy says",
  withFixture(async (t, fixture) => {
    const validations = [{ expression: "object.data.none == 'x'" }];
    await enforce(fixture, "Validating", { name: "lenient", spec: { validations, failurePolicy: "Ignore" } });
    await fixture.admit(configMap());
    await enforce(fixture, "Validating", { name: "strict", spec: { validations } });
    const { message } = await rejectionOf(t, () => fixture.admit(configMap({ a: "1" })));
    t.regex(
      message,
      /'strict' denied request: expression 'object.data.none == 'x'' resulted in error: no such key: none$/,
    );
  }),
);

test(
  "parameters come by name from the request's namespace, or by their labels",
  withFixture(async (t, fixture) => {
    const spec = {
      paramKind: { apiVersion: "v1", kind: "ConfigMap" },
      validations: [{ expression: "object.data.size() <= int(params.data.max)", message: "too many" }],
      matchConstraints: {
        objectSelector: { matchLabels: { counted: "yes" } },
        resourceRules: [
          { apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["configmaps"] },
        ],
      },
    };
    const byName = { paramRef: { name: "limits", parameterNotFoundAction: "Deny" } };
    await enforce(fixture, "Validating", { name: "named", spec, binding: byName });
    const counted = (data: Record<string, string>) => configMap(data, { labels: { counted: "yes" } });
    const missing = await rejectionOf(t, () => fixture.admit(counted({})));
    t.regex(missing.message, /failed to configure binding: no params found for policy binding/);
    await fixture.add(configMap({ max: "1" }, { name: "limits", labels: { limit: "low" } }));
    await fixture.admit(counted({ a: "1" }));
    t.regex((await rejectionOf(t, () => fixture.admit(counted({ a: "1", b: "2" })))).message, /too many$/);
    await fixture.admit(configMap({ a: "1", b: "2" }));
    const selector = { matchLabels: { limit: "low" } };
    const bySelector = { paramRef: { selector, parameterNotFoundAction: "Allow" } };
    await enforce(fixture, "Validating", { name: "selected", spec, binding: bySelector });
    await fixture.add(configMap({ max: "0" }, { name: "stricter", labels: { limit: "low" } }));
    t.regex((await rejectionOf(t, () => fixture.admit(counted({ a: "1" })))).message, /'selected' denied/);
  }),
);

test(
  "conditions and variables may ask what the user may do, whoever has to be asked first",
  withFixture(
    async (t, fixture) => {
      const spec = {
        matchConditions: [
          { name: "not-admins", expression: "!authorizer.requestResource.check('skip').allowed()" },
        ],
        variables: [
          { name: "may", expression: "authorizer.group('').resource('pods').check('use').allowed()" },
        ],
        validations: [{ expression: "variables.may", message: "may not use pods" }],
      };
      await enforce(fixture, "Validating", { spec });
      await fixture.admit(configMap(), { name: "free" });
      t.regex((await rejectionOf(t, () => fixture.admit(configMap()))).message, /may not use pods$/);
    },
    {
      authorizer: {
        authorize: async (_user, { verb, name }) => ({
          decision: verb === "skip" && name === "free" ? "allow" : "noOpinion",
          reason: "",
        }),
        rulesOf: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
      },
    },
  ),
);

test(
  "no stored policy keeps others from mending policies",
  withFixture(async (t, fixture) => {
    const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] }];
    const spec = { matchConstraints: { resourceRules }, validations: [{ expression: "false" }] };
    await enforce(fixture, "Validating", { spec });
    await rejectionOf(t, () => fixture.admit(configMap()));
    const policy = await fixture.add({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicyBinding",
      metadata: { name: "other" },
      spec: { policyName: "p", validationActions: ["Deny"] },
    });
    await t.notThrowsAsync(fixture.admit(policy));
  }),
);

test(
  "a policy that fails open is skipped if its parameters, its version or its namespace can't be read",
  withFixture(
    async (t, fixture) => {
      const webhook = { clientConfig: { url: "https://127.0.0.1/" }, conversionReviewVersions: ["v1"] };
      await defineDials(fixture, { strategy: "Webhook", webhook });
      const dial = await fixture.add({ apiVersion: "example.com/v1", kind: "Dial", metadata: { name: "d" } });
      const matching = (group: string, version: string, resource: string, more = {}) => {
        const rule = { apiGroups: [group], apiVersions: [version], resources: [resource], operations: ["*"] };
        return { matchConstraints: { resourceRules: [rule], ...more } };
      };
      const namespaceSelector = { matchLabels: { a: "b" } };
      const specs = [
        { paramKind: { apiVersion: "example.com/v1beta1", kind: "Dial" } },
        matching("example.com", "v1beta1", "dials"),
        matching("", "v1", "secrets", { namespaceSelector }),
      ];
      const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "s" } };
      const writes = [
        () => fixture.admit(configMap()),
        () => fixture.admit(dial),
        () => fixture.admit(secret, { operation: "DELETE", namespace: "gone", oldObject: secret }),
      ];
      const binding = { paramRef: { name: "d", parameterNotFoundAction: "Deny" } };
      for (const [index, own] of specs.entries()) {
        const spec = { ...own, validations: [{ expression: "false" }] };
        const open = { ...spec, failurePolicy: "Ignore" };
        await enforce(fixture, "Validating", { name: `open-${index}`, spec: open, binding });
        await t.notThrowsAsync(writes[index]!);
        await enforce(fixture, "Validating", { name: `closed-${index}`, spec, binding });
        await t.throwsAsync(writes[index]!, { message: /no conversion|"gone" not found/ });
      }
    },
    { convert: () => Promise.reject(internalError("no conversion")) },
  ),
);
