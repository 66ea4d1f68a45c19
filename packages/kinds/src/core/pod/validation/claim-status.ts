/** Validation of what a pod's status says about resource claims and allocated devices. */
import { checkDns1123Subdomain, objectJson, ownField, Quantity } from "@quorate/object";
import { exceedsBytes, type FieldErrors } from "@quorate/schema";
import type {
  Container,
  PodExtendedResourceClaimStatus,
  PodSpec,
  PodStatus,
  ResourceHealth,
} from "@quorate/schema/api/core/v1";
import { isPodLevel } from "../resource-lists.ts";

const HEALTH = ["Healthy", "Unhealthy", "Unknown"];
const MESSAGE_BYTES_MAX = 1024;
const CLAIM = "claim:";

/** The claims in the status are those of the spec. */
export function validateClaimStatuses(status: PodStatus, spec: PodSpec, errors: FieldErrors): void {
  if (status.resourceClaimStatuses) {
    const known = new Set(spec.resourceClaims?.map(({ name }) => name));
    const seen = new Set<string>();
    status.resourceClaimStatuses.forEach((claim, index) => {
      const at = `status.resourceClaimStatuses[${index}]`;
      const { name } = claim;
      if (!known.has(name)) {
        errors.invalid(`${at}.name`, name, "must match the name of an entry in `spec.resourceClaims`");
      }
      if (seen.has(name)) errors.duplicate(`${at}.name`, name);
      seen.add(name);
      const key = errors.gates.hasChange("ClaimStatusNamePath") ? "resourceClaimName" : "name";
      if (claim.resourceClaimName !== undefined) errors.subdomain(`${at}.${key}`, claim.resourceClaimName);
    });
  }
  if (status.extendedResourceClaimStatus)
    validateExtendedClaim(status.extendedResourceClaimStatus, spec, errors);
  if (status.nodeAllocatableResourceClaimStatuses) validateNodeAllocatable(status, spec, errors);
}

function containersByName({ initContainers = [], containers }: PodSpec): Map<string, Container> {
  return new Map([...initContainers, ...(containers ?? [])].map((container) => [container.name, container]));
}

function validateExtendedClaim(
  claim: PodExtendedResourceClaimStatus,
  spec: PodSpec,
  errors: FieldErrors,
): void {
  const field = "status.extendedResourceClaimStatus";
  const containers = containersByName(spec);
  const seen = new Set<string>();
  if (!claim.requestMappings?.length) {
    errors.required(`${field}.requestMappings`, "at least one request mapping is required");
  }
  claim.requestMappings?.forEach((mapping, index) => {
    const at = `${field}.requestMappings[${index}]`;
    const { containerName, resourceName, requestName } = mapping;
    const container = containers.get(containerName);
    if (container === undefined) {
      const why = "must match the name of an entry in spec.initContainers.name or spec.containers.name";
      errors.invalid(`${at}.containerName`, containerName, why);
    } else if (ownField(container.resources.requests, resourceName) === undefined) {
      const where = "spec.initContainers.resources.requests or spec.containers.resources.requests";
      errors.invalid(
        `${at}.resourceName`,
        resourceName,
        `must match the extended resource name of an entry in ${where}`,
      );
    }
    errors.label(`${field}.requestName`, requestName);
    const identity = objectJson([containerName, resourceName, requestName]);
    if (seen.has(identity)) {
      for (const key of ["containerName", "resourceName", "requestName"] as const) {
        errors.duplicate(`${at}.${key}`, mapping[key]);
      }
    }
    seen.add(identity);
  });
  errors.requiredString(claim, "resourceClaimName", field, checkDns1123Subdomain);
}

function validateNodeAllocatable(status: PodStatus, spec: PodSpec, errors: FieldErrors): void {
  const references = [...(spec.resourceClaims ?? []), ...(status.resourceClaimStatuses ?? [])];
  const known = new Set(references.map(({ resourceClaimName }) => resourceClaimName));
  const validateName = (name: string, at: string) => {
    if (!isPodLevel(name)) errors.invalid(`${at}.name`, name, "must be a node allocatable resource name");
  };
  const validateAmount = (amount: string | null | undefined, at: string) => {
    if (amount?.startsWith("-")) errors.invalid(at, amount, "must be non-negative");
  };
  status.nodeAllocatableResourceClaimStatuses?.forEach((entry, index) => {
    const { resourceClaimName: claim, mapping, overhead } = entry;
    const field = `status.nodeAllocatableResourceClaimStatuses[${index}]`;
    // 1.36 has `resources` instead of `mapping` and `overhead`, and no tags for what is required.
    if ("resources" in entry) {
      const amounts = Object.entries((entry.resources ?? {}) as Record<string, string>);
      const given = { resourceClaimName: claim, containers: entry.containers, resources: amounts };
      for (const [key, value] of Object.entries(given)) {
        if (!value?.length) errors.required(`${field}.${key}`, "must not be empty");
      }
      for (const [name, amount] of amounts) validateAmount(amount, `${field}.resources[${name}]`);
    } else if (claim === "") return;
    if (!known.has(claim))
      errors.invalid(`${field}.resourceClaimName`, claim, "no mapping found in pod reference");
    mapping?.forEach(({ name, quantity }, position) => {
      validateName(name, `${field}.mapping[${position}]`);
      validateAmount(quantity, `${field}.mapping[${position}].quantity`);
    });
    overhead?.forEach(({ name, perPod, perContainer }, position) => {
      const at = `${field}.overhead[${position}]`;
      validateName(name, at);
      if (!perPod && !perContainer)
        errors.invalid(at, "", "at least one of perPod or perContainer must be set");
      validateAmount(perPod, `${at}.perPod`);
      validateAmount(perContainer, `${at}.perContainer`);
    });
  });
}

/** By container name, the `claim:` names that its status may list. */
function claimNamesOf(
  containers: ReadonlyMap<string, Container>,
  extended: PodStatus["extendedResourceClaimStatus"],
): Map<string, Set<string>> {
  const names = new Map<string, Set<string>>();
  for (const [key, { resources }] of containers) {
    names.set(
      key,
      new Set(resources.claims?.map(({ name, request }) => CLAIM + name + (request ? `/${request}` : ""))),
    );
  }
  for (const { containerName, resourceName, requestName } of extended?.requestMappings ?? []) {
    const amount = ownField(containers.get(containerName)?.resources.requests, resourceName) ?? "0";
    if (Quantity.parse(amount).sign === 0) continue;
    names.get(containerName)?.add(`${CLAIM}${extended?.resourceClaimName}/${requestName}`);
  }
  return names;
}

/** A container's allocated devices are among its requests or claims. */
export function validateAllocatedResources(status: PodStatus, spec: PodSpec, errors: FieldErrors): void {
  for (const [list, own] of [
    ["containerStatuses", spec.containers],
    ["initContainerStatuses", spec.initContainers],
  ] as const) {
    if (!status[list]?.some((one) => one.allocatedResourcesStatus)) continue;
    const containers = new Map(own?.map((container) => [container.name, container]));
    const hasExtended = errors.gates.hasChange("ExtendedClaimInAllocatedResources");
    const claims = claimNamesOf(containers, hasExtended ? status.extendedResourceClaimStatus : undefined);
    status[list].forEach(({ name: containerName, allocatedResourcesStatus }, index) => {
      const container = containers.get(containerName);
      allocatedResourcesStatus?.forEach(({ name, resources = [] }, position) => {
        const at = `status.${list}[${index}].allocatedResourcesStatus[${position}]`;
        if (name.startsWith(CLAIM)) {
          const why =
            "must match one of the container's resource claims as 'claim:<claimName>/<requestName>' when " +
            "container.resources.claims[*].request is set or 'claim:<claimName>' when it is empty";
          if (claims.get(containerName)?.has(name) === false) errors.invalid(`${at}.name`, name, why);
        } else if (container && ownField(container.resources.requests, name) === undefined) {
          errors.invalid(`${at}.name`, name, "must match one of the container's resource requests");
        }
        validateHealth(resources, `${at}.resources`, errors);
      });
    });
  }
  status.ephemeralContainerStatuses?.forEach(({ allocatedResourcesStatus }, index) => {
    const at = `status.ephemeralContainerStatuses[${index}].allocatedResourcesStatus`;
    if (allocatedResourcesStatus) errors.forbidden(at, "must not be specified in container status");
  });
}

function validateHealth(devices: readonly ResourceHealth[], field: string, errors: FieldErrors): void {
  const seen = new Set<string>();
  devices.forEach(({ resourceID, health = "", message }, index) => {
    const at = `${field}[${index}]`;
    if (!HEALTH.includes(health)) errors.notSupported(`${at}.health`, health, HEALTH);
    if (message === "") errors.required(`${at}.message`, "must be non-empty if specified");
    if (exceedsBytes(message ?? "", MESSAGE_BYTES_MAX)) errors.tooLong(`${at}.message`, MESSAGE_BYTES_MAX);
    if (seen.has(resourceID)) errors.duplicate(`${at}.resourceID`, resourceID);
    seen.add(resourceID);
  });
}
