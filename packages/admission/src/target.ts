/** Whether an admission target is a certain resource: the first check of most plugins. */
import type { AdmissionTarget } from "./admission.ts";

/** The object itself, not a subresource of it. */
export function isObjectOf({ resource, subresource }: AdmissionTarget, group: string, name: string): boolean {
  return subresource === "" && resource.resource === name && resource.group === group;
}
