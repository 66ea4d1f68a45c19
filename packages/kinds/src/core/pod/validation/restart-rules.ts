/** Validation of a container's own restartPolicy and restartPolicyRules. */
import { type FieldErrors, POINTER } from "@quorate/schema";
import type { Container, PodSpec } from "@quorate/schema/api/core/v1";
import { isSidecar } from "../containers.ts";
import type { PodOptions } from "./options.ts";

const POLICIES = ["Always", "Never", "OnFailure"];
const RULES_MAX = 20;
const EXIT_CODES_MAX = 255;

function usesRules({ initContainers = [], containers }: PodSpec): boolean {
  return (
    initContainers.some((one) => one.restartPolicyRules || (one.restartPolicy ?? "Always") !== "Always") ||
    containers?.some((one) => one.restartPolicy !== undefined) === true
  );
}

/** Whether the exit of one container can restart all of them. */
export function canRestartAll({ initContainers = [], containers }: PodSpec): boolean {
  const hasRule = (one: Container) =>
    one.restartPolicyRules?.some((rule) => rule.action === "RestartAllContainers");
  return initContainers.some(hasRule) || containers?.some(hasRule) === true;
}

function usesRestartAll(spec: PodSpec): boolean {
  return (
    canRestartAll(spec) ||
    spec.initContainers?.some((one) => isSidecar(one) && one.restartPolicyRules) === true
  );
}

/** Whether containers may have restart policies and rules of their own. */
export function allowsRestartRules(options: PodOptions): boolean {
  return options.gates.isEnabled("ContainerRestartRules") || options.oldHas(usesRules);
}

/** Of an init container (`isInit`) or a regular one. */
export function validateRestartPolicy(
  container: Container,
  isInit: boolean,
  field: string,
  errors: FieldErrors,
  options: PodOptions,
): void {
  const { restartPolicy: policy, restartPolicyRules: rules } = container;
  if (policy === undefined && rules === undefined) return;
  if (policy === undefined && isInit && !options.gates.hasChange("InitRestartRulesNeedPolicy")) return;
  const at = `${field}.restartPolicy`;
  const allowsRules = allowsRestartRules(options);
  if (policy === undefined && (isInit || allowsRules)) {
    errors.required(at, "must specify restartPolicy when restart rules are used");
    if (isInit) return;
  }
  if (!allowsRules) {
    if (isInit) errors.oneOf(container, "restartPolicy", field, ["Always"], POINTER);
    else if (policy !== undefined) errors.forbidden(at, "may not be set for non-init containers");
    return;
  }
  errors.oneOf(container, "restartPolicy", field, POLICIES, POINTER);
  if (rules === undefined) return;
  const list = `${field}.restartPolicyRules`;
  const allowsAll =
    options.gates.isEnabled("RestartAllContainersOnContainerExits") || options.oldHas(usesRestartAll);
  if (isInit && isSidecar(container) && !allowsAll) {
    errors.forbidden(
      list,
      "restartPolicyRules are not allowed for init containers with restart policy Always",
    );
    return;
  }
  const limit = (path: string, { length }: readonly unknown[], most: number) => {
    if (length <= most) return;
    if (options.gates.hasChange("PreciseErrorTypes")) errors.tooMany(path, length, most);
    else errors.tooLong(path, most);
  };
  limit(list, rules, RULES_MAX);
  const actions = allowsAll ? ["Restart", "RestartAllContainers"] : ["Restart"];
  rules.forEach(({ action = "", exitCodes }, index) => {
    if (!actions.includes(action)) errors.notSupported(`${list}[${index}].action`, action, actions);
    const codes = `${list}[${index}].exitCodes`;
    if (exitCodes === undefined) {
      errors.required(codes, "must be specified");
      return;
    }
    const { operator = "", values = [] } = exitCodes;
    if (operator !== "In" && operator !== "NotIn")
      errors.notSupported(`${codes}.operator`, operator, ["In", "NotIn"]);
    limit(`${codes}.values`, values, EXIT_CODES_MAX);
  });
}
