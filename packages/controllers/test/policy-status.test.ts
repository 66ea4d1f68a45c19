import { type KubernetesObject, numberIn, objectIn, objectsIn } from "@quorate/object";
import test from "ava";
import { PolicyStatus } from "../src/policies/policy-status.ts";
import { controlPlane } from "./support/control-plane.ts";

const GROUP = "admissionregistration.k8s.io";

const policy = (expression: string): KubernetesObject => ({
  apiVersion: `${GROUP}/v1`,
  kind: "ValidatingAdmissionPolicy",
  metadata: { name: "few" },
  spec: {
    matchConstraints: {
      resourceRules: [
        { apiGroups: ["apps"], apiVersions: ["v1"], operations: ["*"], resources: ["deployments"] },
      ],
    },
    validations: [{ expression }],
  },
});

test("a policy that does not fit its objects says so in its status", async (t) => {
  const plane = await controlPlane(t);
  const status = new PolicyStatus(plane, 0);
  status.start();
  t.teardown(() => status.stop());
  await plane.create(GROUP, "validatingadmissionpolicies", policy("object.spec.replicas <= '5'"));
  const at = [GROUP, "validatingadmissionpolicies", "", "few"] as const;
  const checked = await plane.until(at, (object) => numberIn(object?.status, "observedGeneration") === 1);
  const warnings = objectsIn(objectIn(checked?.status, "typeChecking"), "expressionWarnings");
  t.is(warnings.length, 1);
  t.is(warnings[0]!["fieldRef"], "spec.validations[0].expression");
  const warning = String(warnings[0]!["warning"]);
  t.true(warning.startsWith("apps/v1, Kind=Deployment: ERROR: <input>:1:22: found no matching overload"));
});

test("a status write that has failed is retried", async (t) => {
  const plane = await controlPlane(t);
  const store = plane.store(GROUP, "validatingadmissionpolicies");
  const { update } = store;
  store.update = async () => {
    store.update = update;
    throw new Error("no leader");
  };
  const status = new PolicyStatus({ ...plane, log() {} }, 0);
  status.start();
  t.teardown(() => status.stop());
  await plane.create(GROUP, "validatingadmissionpolicies", policy("true"));
  const at = [GROUP, "validatingadmissionpolicies", "", "few"] as const;
  t.truthy(await plane.until(at, (object) => numberIn(object?.status, "observedGeneration") === 1));
});
