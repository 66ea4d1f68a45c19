/** Where the template of a workload's pods is, by `group/resource`. */
import { lookupTable } from "@quorate/base";
export const POD_TEMPLATES: Readonly<Record<string, readonly string[]>> = lookupTable({
  "/podtemplates": ["template"],
  "/replicationcontrollers": ["spec", "template"],
  "apps/daemonsets": ["spec", "template"],
  "apps/deployments": ["spec", "template"],
  "apps/replicasets": ["spec", "template"],
  "apps/statefulsets": ["spec", "template"],
  "batch/cronjobs": ["spec", "jobTemplate", "spec", "template"],
  "batch/jobs": ["spec", "template"],
});
