/** `status.extraNodeAllocatableResources`: what a pod's claims take from its node, in all and by container. */
import { Quantity } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { PodSpec, PodStatus, ResourceRequirements } from "@quorate/schema/api/core/v1";
import { isSidecar } from "../containers.ts";
import { addAll, isNodeAllocatable, type Resources, resourcesIn } from "../resource-lists.ts";

const FIELD = "status.extraNodeAllocatableResources";

/** An entry without a container name is that of the whole pod. */
type Entry = ResourceRequirements & { readonly containerName?: string };

/** Only releases after the default one have the field. */
type Status = PodStatus & { readonly extraNodeAllocatableResources?: readonly Entry[] };

const amountsOf = (entry: Entry, half: "requests" | "limits") => resourcesIn({ resources: entry }, half);

/** The entry of the pod covers those of the containers that run at the same time. */
export function validateExtraResources(status: Status, spec: PodSpec, errors: FieldErrors): void {
  const entries = status.extraNodeAllocatableResources;
  if (!entries?.length) return;
  const running = [...(spec.initContainers?.filter(isSidecar) ?? []), ...(spec.containers ?? [])];
  const isRunning = new Map(spec.initContainers?.map(({ name }) => [name, false]));
  for (const { name } of running) isRunning.set(name, true);
  entries.forEach((entry, index) => {
    validateAmounts(entry, `${FIELD}[${index}]`, errors);
    if (!entry.containerName || isRunning.has(entry.containerName)) return;
    const why = "must be empty or match the name of an entry in `spec.initContainers` or `spec.containers`";
    errors.invalid(`${FIELD}[${index}].containerName`, entry.containerName, why);
  });
  const ofPod = entries.findLastIndex(({ containerName }) => !containerName);
  if (ofPod < 0) {
    errors.required(FIELD, "must have an entry with an empty containerName");
    return;
  }
  const [requests, limits] = [amountsOf(entries[ofPod]!, "requests"), amountsOf(entries[ofPod]!, "limits")];
  const sums: Resources = new Map();
  entries.forEach((entry, index) => {
    if (!isRunning.get(entry.containerName ?? "")) return;
    addAll(sums, amountsOf(entry, "requests"));
    for (const [name, own] of amountsOf(entry, "limits")) {
      if (own.compare(limits.get(name) ?? own) <= 0) continue;
      const why = "must be less than or equal to the limit of the entry with an empty containerName";
      errors.invalid(`${FIELD}[${index}].limits[${name}]`, `${own}`, `${why} (${limits.get(name)})`);
    }
  });
  for (const [name, sum] of sums) {
    const own = requests.get(name) ?? Quantity.zero;
    if (sum.compare(own) <= 0) continue;
    const why = `must be greater than or equal to the aggregate requests of the container entries (${sum})`;
    errors.invalid(`${FIELD}[${ofPod}].requests[${name}]`, `${own}`, why);
  }
}

function validateAmounts(entry: Entry, field: string, errors: FieldErrors): void {
  const limits = amountsOf(entry, "limits");
  for (const half of ["requests", "limits"] as const) {
    for (const [name, amount] of amountsOf(entry, half)) {
      const at = `${field}.${half}[${name}]`;
      const limit = limits.get(name) ?? Quantity.zero;
      if (!isNodeAllocatable(name, errors.gates)) {
        errors.invalid(at, name, "must be a node allocatable resource name");
      }
      if (amount.sign < 0) errors.invalid(at, `${amount}`, "must be greater than or equal to 0");
      if (amount.compare(limit) <= 0) continue;
      errors.invalid(at, `${amount}`, `must be less than or equal to ${name} limit of ${limit}`);
    }
  }
}
