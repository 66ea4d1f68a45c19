import type { JsonObject, KubernetesObject } from "@quorate/object";
import { admin, allowing } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const claim = (parts: JsonObject): KubernetesObject => ({
  kind: "ResourceClaim",
  apiVersion: "resource.k8s.io/v1",
  metadata: { name: "c" },
  ...parts,
});
const after = (status: JsonObject) =>
  ({ operation: "UPDATE", subresource: "status", verb: "patch", oldObject: claim({ status }) }) as const;

test(
  "administrative access is asked for and granted only in a namespace with the label",
  withFixture(async (t, { add, admit }) => {
    const labels = { "resource.kubernetes.io/admin-access": "true" };
    await add({ kind: "Namespace", apiVersion: "v1", metadata: { name: "trusted", labels } });
    const spec = { devices: { requests: [{ exactly: {} }, { exactly: { adminAccess: true } }] } };
    const status = { allocation: { devices: { results: [{ adminAccess: true }] } } };
    for (const [object, more] of [
      [claim({ spec }), {}],
      [claim({ kind: "ResourceClaimTemplate", spec: { spec } }), {}],
      [claim({ status }), after({})],
    ] as const) {
      t.regex(
        (await rejectionOf(t, () => admit(object, more))).message,
        /\].adminAccess: Forbidden: admin access/,
      );
      await admit(object, { ...more, namespace: "trusted" });
    }
    await admit(claim({ status }), after(status));
  }),
);

test(
  "allocating is a right of its own, and a driver speaks for its devices on its node",
  withFixture(
    async (t, { admit }) => {
      const matchFields = [{ key: "metadata.name", operator: "In", values: ["n1"] }];
      const allocation = { nodeSelector: { nodeSelectorTerms: [{ matchFields }] } };
      const unbound = await rejectionOf(t, () => admit(claim({ status: { allocation } }), after({})));
      t.regex(unbound.message, /requires resource="resourceclaims\/binding", verb="patch"/);
      const write = (node: string, ...drivers: string[]) => {
        const extra = { "authentication.kubernetes.io/node-name": [node] };
        const user = { ...admin, name: "system:serviceaccount:a:b", extra };
        const status = { allocation, devices: drivers.map((driver) => ({ driver })) };
        return admit(claim({ status }), { ...after({ allocation, devices: [{ driver: "nic" }] }), user });
      };
      await write("n1", "nic", "gpu");
      t.regex(
        (await rejectionOf(t, () => write("n2", "nic", "gpu"))).message,
        /verb="\[arbitrary-node:patch\]"/,
      );
      t.regex((await rejectionOf(t, () => write("n1", "gpu"))).message, /"nic" is forbidden/);
    },
    { authorizer: allowing("associated-node:patch resourceclaims/driver gpu") },
  ),
);
