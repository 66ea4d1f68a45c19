/** Which failures count against a Job: its podFailurePolicy, and the restarts of its containers. Pure. */
import {
  type JsonObject,
  type KubernetesObject,
  listIn,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";

/** The action of the first rule of `podFailurePolicy` that a failed pod matches; `Count` if none does. */
export function failureAction({ spec }: KubernetesObject, pod: KubernetesObject): string {
  const rule = objectsIn(objectIn(spec, "podFailurePolicy"), "rules").find((one) => matches(one, pod));
  return stringIn(rule, "action") || "Count";
}

/** With `restartPolicy: OnFailure` a pod never fails; its containers restart instead. */
export function hasTooManyRestarts(active: readonly KubernetesObject[], backoffLimit: number): boolean {
  const restarts = active
    .filter(({ spec }) => stringIn(spec, "restartPolicy") === "OnFailure")
    .flatMap(containerStatuses)
    .reduce((sum, one) => sum + numberIn(one, "restartCount"), 0);
  return restarts >= Math.max(backoffLimit, 1);
}

function containerStatuses({ status }: KubernetesObject): JsonObject[] {
  return [...objectsIn(status, "containerStatuses"), ...objectsIn(status, "initContainerStatuses")];
}

function matches(rule: JsonObject, pod: KubernetesObject): boolean {
  const codes = objectIn(rule, "onExitCodes");
  const operator = stringIn(codes, "operator");
  if (operator === "") {
    return objectsIn(rule, "onPodConditions").some(({ type, status }) =>
      objectsIn(pod.status, "conditions").some((one) => one["type"] === type && one["status"] === status),
    );
  }
  return containerStatuses(pod)
    .filter((one) => ["", stringIn(one, "name")].includes(stringIn(codes, "containerName")))
    .map((one) => numberIn(objectIn(objectIn(one, "state"), "terminated"), "exitCode"))
    .some((code) => code !== 0 && listIn(codes, "values").includes(code) === (operator === "In"));
}
