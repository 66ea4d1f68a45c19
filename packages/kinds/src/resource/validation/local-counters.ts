/** The counters of a ResourceSlice in releases where a device consumes only those of its own slice. */
import type { FieldErrors } from "@quorate/schema";
import type { CounterSet, ResourceSliceSpec } from "@quorate/schema/api/resource/v1";

const SHARED_MAX = 32;
const CONSUMED_BY_DEVICE_MAX = 32;
const CONSUMED_MAX = 1024;
const DEFINED = "defined in the ResourceSlice sharedCounters";

function countOf(holders: readonly Pick<CounterSet, "counters">[]): number {
  return holders.reduce((sum, { counters }) => sum + Object.keys(counters ?? {}).length, 0);
}

/** Validates the references to counters, and their total numbers. */
export function validateLocalCounters(spec: ResourceSliceSpec, errors: FieldErrors): void {
  // These releases encode absent devices as null.
  const [devices, sharedCounters] = [spec.devices ?? [], spec.sharedCounters ?? []];
  const limit = (field: string, count: number, max: number, what: string) => {
    if (count > max) errors.invalid(field, count, `the total number of ${what} must not exceed ${max}`);
  };
  const sets = new Map(sharedCounters.map(({ name, counters }) => [name, counters ?? {}]));
  devices.forEach(({ consumesCounters = [] }, index) => {
    const field = `spec.devices[${index}]`;
    limit(field, countOf(consumesCounters), CONSUMED_BY_DEVICE_MAX, "counters");
    consumesCounters.forEach(({ counterSet, counters }, position) => {
      const at = `${field}.consumesCounters[${position}]`;
      const set = sets.get(counterSet);
      if (!set) errors.invalid(`${at}.counterSet`, counterSet, `must reference a counterSet ${DEFINED}`);
      for (const name of Object.keys(counters ?? {})) {
        if (!set || Object.hasOwn(set, name)) continue;
        errors.invalid(`${at}.counters`, name, `must reference a counter ${DEFINED}`);
      }
    });
  });
  const consumed = countOf(devices.flatMap(({ consumesCounters }) => consumesCounters ?? []));
  limit("spec.devices", consumed, CONSUMED_MAX, "counters in devices");
  limit("spec.sharedCounters", countOf(sharedCounters), SHARED_MAX, "shared counters");
}
