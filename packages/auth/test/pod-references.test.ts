import test from "ava";
import { referencesOfPod } from "../src/index.ts";

test("a pod's status names only the claims of its templates", (t) => {
  const resourceClaims = [
    { name: "direct", resourceClaimName: "named" },
    { name: "template", resourceClaimTemplateName: "t" },
  ];
  const resourceClaimStatuses = [
    { name: "direct", resourceClaimName: "other" },
    { name: "template", resourceClaimName: "generated" },
  ];
  const parts = { metadata: {}, spec: { resourceClaims }, status: { resourceClaimStatuses } };
  t.deepEqual(referencesOfPod({ kind: "Pod", apiVersion: "v1", ...parts }), [
    "resourceclaims/named",
    "resourceclaims/generated",
  ]);
});
