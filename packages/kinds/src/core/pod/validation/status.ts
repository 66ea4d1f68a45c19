/** Validation of a pod's status, which kubelets and schedulers write; some of it can't be reverted. */
import { type FieldError, parseIp, rangeText } from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  Container,
  Pod,
  PodIP,
  PodSpec,
  PodStatus,
  VolumeHealthStatus,
} from "@quorate/schema/api/core/v1";
import { checkConditionReason, legacyIpCheck } from "../../../generic/validation.ts";
import { validateAnnotationUpdates, validatePodAnnotations } from "./annotations.ts";
import { validateAllocatedResources, validateClaimStatuses } from "./claim-status.ts";
import { validateExtraResources } from "./extra-resources.ts";
import { validateId } from "./files.ts";
import { type Gates, PodOptions } from "./options.ts";
import { allowsRestartRules, canRestartAll } from "./restart-rules.ts";

const SYSTEM_CONDITIONS: ReadonlySet<string> = new Set([
  ...["PodScheduled", "Ready", "Initialized", "ContainersReady", "PodReadyToStartContainers"],
]);
const GENERATION = "must be a non-negative integer";
/** The lists of container statuses, each with its list in the spec. */
const LISTS = [
  ["containerStatuses", "containers"],
  ["initContainerStatuses", "initContainers"],
  ["ephemeralContainerStatuses", "ephemeralContainers"],
] as const;
const UID_MAX = 2 ** 32 - 1;
const IMAGE_REF_BYTES_MAX = 256;

/** Field errors of a pod's new status. */
export function validatePodStatus(next: Pod, current: Pod, { gates }: StrategyContext): FieldError[] {
  const errors = new FieldErrors(gates);
  const options = new PodOptions(gates, current);
  const [{ spec, status }, before] = [next, current.status];
  validateAnnotationUpdates(next, current, errors);
  validatePodAnnotations(next, "metadata.annotations", errors, options);
  status.conditions?.forEach(({ type, observedGeneration = 0 }, index) => {
    if (observedGeneration < 0) {
      errors.invalid(`status.conditions[${index}].observedGeneration`, observedGeneration, GENERATION);
    }
    if (!SYSTEM_CONDITIONS.has(type)) errors.qualifiedName(`status.conditions[${index}].Type`, type);
  });
  const { nominatedNodeName: node, observedGeneration = 0 } = status;
  if (node && node !== before.nominatedNodeName) {
    errors.subdomain("status.nominatedNodeName", node);
    if (spec.nodeName && gates.isEnabled("ClearingNominatedNodeNameAfterBinding")) {
      errors.forbidden("status.nominatedNodeName", "may not be set on pods that are already bound to a node");
    }
  }
  if (observedGeneration < 0) errors.invalid("status.observedGeneration", observedGeneration, GENERATION);
  errors.immutable(status.qosClass ?? "", before.qosClass ?? "", "status.qosClass");
  validateRestarts(status, before, spec, errors, options);
  validateClaimStatuses(status, spec, errors);
  validateExtraResources(status, spec, errors);
  if (status.volumeHealth || "volumeStatuses" in status) validateVolumeHealth(status, spec, errors);
  validatePodIps(status, before, errors, gates);
  if (status.hostIPs) {
    requireFirst(status.hostIPs, status.hostIP, "hostIP", errors);
    validateIps(status.hostIPs, before.hostIPs, "status.hostIPs", errors, gates);
  }
  validateUsers(status, spec.os?.name ?? "linux", errors, gates);
  validateAllocatedResources(status, spec, errors);
  if (gates.isEnabled("ImageVolumeWithDigest")) validateImageDigests(status, errors);
  return errors.list;
}

function firstByName<Item extends { name: string }>(items: readonly Item[] | null = []): Map<string, Item> {
  return new Map(items?.map((item) => [item.name, item] as const).reverse());
}

/** A terminated container may run again only if its restart policy allows it. */
function validateRestarts(
  status: PodStatus,
  before: PodStatus,
  spec: PodSpec,
  errors: FieldErrors,
  options: PodOptions,
): void {
  for (const [list, containers] of LISTS) {
    if (!before[list]?.some(({ state }) => state.terminated)) continue;
    const isEphemeral = containers === "ephemeralContainers";
    const hasRules = allowsRestartRules(options);
    if (!isEphemeral && hasRules && canRestartAll(spec)) continue;
    const [statuses, specs] = [firstByName(status[list]), firstByName<Container>(spec[containers])];
    before[list].forEach(({ name, state: { terminated } }, index) => {
      const now = statuses.get(name);
      if (terminated === undefined || now === undefined || now.state.terminated) return;
      const container = specs.get(name);
      if (!isEphemeral && (container || !hasRules) && mayRestart(container, spec, terminated.exitCode))
        return;
      errors.forbidden(`status.${list}[${index}].state`, "may not be transitioned to non-terminated state");
    });
  }
}

function mayRestart(container: Container | undefined, spec: PodSpec, exitCode: number): boolean {
  const rule = container?.restartPolicyRules?.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) === true;
    return exitCodes?.operator === (isListed ? "In" : "NotIn");
  });
  if (rule?.action === "Restart") return true;
  const policy = container?.restartPolicy ?? spec.restartPolicy;
  return policy === "OnFailure" ? exitCode !== 0 : policy !== "Never";
}

/** An item of `volumeHealth`, or of `volumeStatuses`, which later releases have instead. */
type VolumeStatus = VolumeHealthStatus & { name: string; healthStatus?: VolumeHealthStatus };

function validateVolumeHealth(
  status: PodStatus & { volumeStatuses?: VolumeStatus[] },
  spec: PodSpec,
  errors: FieldErrors,
): void {
  const volumes = firstByName(spec.volumes);
  const list = status.volumeHealth ? "volumeHealth" : "volumeStatuses";
  status[list]?.forEach((item: VolumeStatus, index) => {
    const at = `status.${list}[${index}]`;
    if (item.name !== "" && !volumes.has(item.name)) errors.notFound(`${at}.name`, item.name);
    const field = `${at}${item.healthStatus ? ".healthStatus" : ""}.healthConditions`;
    (item.healthStatus ?? item).healthConditions?.forEach((condition, position) => {
      errors.optionalString(condition, "reason", `${field}[${position}]`, checkConditionReason);
    });
  });
}

const shownIps = (ips: readonly PodIP[] | undefined) => ips?.map(({ ip }) => ({ IP: ip })) ?? null;

function validatePodIps(
  { podIP, podIPs }: PodStatus,
  before: PodStatus,
  errors: FieldErrors,
  gates: Gates,
): void {
  if (podIPs) validateIps(podIPs, before.podIPs, "status.podIPs", errors, gates);
  if (!podIP !== !podIPs && gates.hasChange("PodIPsPaired")) {
    errors.invalid(
      "status.podIPs",
      shownIps(podIPs),
      "podIP and podIPs must either both be set or both be unset",
    );
  } else if (podIPs) requireFirst(podIPs, podIP, "podIP", errors);
}

function requireFirst(ips: readonly PodIP[], single = "", name: string, errors: FieldErrors): void {
  const first = ips[0]?.ip ?? single;
  if (first !== single) errors.invalid(`status.${name}s[0].ip`, first, `must be equal to \`${name}\``);
}

/** At most one IP of each family; those that the pod already has are not checked again. */
function validateIps(
  ips: readonly PodIP[],
  before: readonly PodIP[] = [],
  field: string,
  errors: FieldErrors,
  gates: Gates,
): void {
  // Bound: a stored status has at most two.
  ips.forEach(({ ip }, index) => {
    if (!before.some((old) => old.ip === ip))
      errors.string(`${field}[${index}]`, ip, legacyIpCheck({ gates }));
  });
  if (ips.length < 2) return;
  const unparsed = ips.find(({ ip }) => parseIp(ip) === undefined);
  if (unparsed) {
    const detail = `failed to check for dual stack with error:invalid IP[${ips.indexOf(unparsed)}]: ${unparsed.ip}`;
    errors.addAll([{ type: "InternalError", field, detail }]);
  }
  if (unparsed || ips.length > 2 || parseIp(ips[0]!.ip)?.length === parseIp(ips[1]!.ip)?.length) {
    errors.invalid(field, shownIps(ips), "may specify no more than one IP for each IP family");
  }
}

function validateUsers(
  status: PodStatus,
  system: string,
  errors: FieldErrors,
  gates: StrategyContext["gates"],
): void {
  for (const [list] of LISTS) {
    status[list]?.forEach(({ user }, index) => {
      if (user?.linux === undefined) return;
      const at = `status.${list}[${index}].user.linux`;
      if (system === "windows") errors.forbidden(at, "cannot be set for a windows pod");
      if (system !== "linux") return;
      const { uid, gid, supplementalGroups } = user.linux;
      if (!gates.hasChange("UnsignedStatusUID")) validateId(uid, at, ".uid", errors);
      else if (uid < 0 || uid > UID_MAX) errors.invalid(`${at}.uid`, uid, rangeText(0, UID_MAX));
      validateId(gid, at, ".gid", errors);
      supplementalGroups?.forEach((group, position) => {
        validateId(group, at, `.supplementalGroups[${position}]`, errors);
      });
    });
  }
}

function validateImageDigests(status: PodStatus, errors: FieldErrors): void {
  for (const [list] of LISTS) {
    status[list]?.forEach(({ volumeMounts }, index) => {
      volumeMounts?.forEach(({ volumeStatus }, position) => {
        if (volumeStatus?.image === undefined) return;
        const { imageRef } = volumeStatus.image;
        const at = `status.${list}[${index}].volumeMounts[${position}].volumeStatus.imageVolumeStatus.imageRef`;
        if (!imageRef) errors.required(at, "imageRef must not be empty");
        else if (Buffer.byteLength(imageRef) > IMAGE_REF_BYTES_MAX) errors.tooLong(at, IMAGE_REF_BYTES_MAX);
      });
    });
  }
}
