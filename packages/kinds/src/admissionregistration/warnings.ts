/** Warnings of webhook rules that match resources for which webhooks are never called. */
import { type KubernetesObject, objectsIn, stringsIn } from "@quorate/object";

const REVIEWS = {
  "authentication.k8s.io": ["selfsubjectreviews", "tokenreviews"],
  "authorization.k8s.io": [
    "localsubjectaccessreviews",
    "selfsubjectaccessreviews",
    "selfsubjectrulesreviews",
    "subjectaccessreviews",
  ],
};
const WHY = "is excluded from admission webhooks; this rule will have no effect";

/** Of a mutating or validating configuration. */
export function webhookWarnings(configuration: KubernetesObject): string[] {
  return objectsIn(configuration, "webhooks").flatMap((hook, i) =>
    objectsIn(hook, "rules").flatMap((rule, j) =>
      reviewsOf(stringsIn(rule, "apiGroups"), stringsIn(rule, "resources")).map(
        (name) => `webhooks[${i}].rules[${j}]: ${name} ${WHY}`,
      ),
    ),
  );
}

function reviewsOf(groups: readonly string[], resources: readonly string[]): string[] {
  return Object.entries(REVIEWS)
    .filter(([group]) => groups.includes(group))
    .flatMap(([group, reviews]) =>
      reviews.filter((one) => resources.includes(one)).map((one) => `${one}.${group}`),
    );
}
