import test from "ava";
import { readReview } from "../src/webhooks/admission-review.ts";

function read(more: object) {
  const response = { uid: "u", allowed: true, ...more };
  const review = { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response };
  return readReview(JSON.stringify(review), "v1", "u", true);
}

test("a null among warnings or audit annotations is an empty string", (t) => {
  const response = read({ warnings: [null, "w"], auditAnnotations: { a: null, b: "c" } });
  t.deepEqual(response.warnings, ["", "w"]);
  t.deepEqual(response.auditAnnotations, { a: "", b: "c" });
  t.throws(() => read({ warnings: [1] }), { message: /cannot unmarshal/ });
});

test("a patch is base64 of any length", (t) => {
  const patchOf = (patch: string) => read({ patch, patchType: "JSONPatch" }).patch;
  t.is(patchOf("W10="), "[]");
  t.is(patchOf("ICAg".repeat(2_000_000)).length, 6_000_000);
  for (const wrong of ["W10", "W===", "W10=W10=", "W1-="]) {
    t.throws(() => patchOf(wrong), { message: /^illegal base64/ });
  }
});
