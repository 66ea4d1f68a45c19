import type { UserInfo } from "@quorate/auth";
import { account, allowing, pod } from "./support/admission-fixture.ts";
import { rejectionOf, test, withFixture } from "./support/with-fixture.ts";

const user: UserInfo = { name: "system:node:n1", uid: "", groups: ["system:nodes"], extra: {} };

test(
  "a role grants no audience while a volume's claim or driver is missing",
  withFixture(
    async (t, fixture) => {
      const volumes = [
        { name: "a", persistentVolumeClaim: { claimName: "gone" } },
        { name: "b", csi: { driver: "absent" } },
        { name: "c", projected: { sources: [{ serviceAccountToken: { path: "t", audience: "own" } }] } },
      ];
      const { uid } = (await fixture.add(pod({ nodeName: "n1", serviceAccountName: "a", volumes }))).metadata;
      const boundObjectRef = { apiVersion: "v1", kind: "Pod", name: "p", uid };
      const ask = (audiences: string[]) => () =>
        fixture.admit(account("a", { spec: { boundObjectRef, audiences } }), { user, subresource: "token" });
      await t.notThrowsAsync(ask(["own"]));
      t.regex(
        (await rejectionOf(t, ask(["granted"]))).message,
        /"granted": \[persistentvolumeclaim "gone" not found, csidriver.storage.k8s.io "absent" not found\]$/,
      );
    },
    { authorizer: allowing("request-serviceaccounts-token-audience granted a") },
  ),
);
