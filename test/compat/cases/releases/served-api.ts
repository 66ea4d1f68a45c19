/** Everything that a release says about itself: its version, discovery, OpenAPI and bootstrap objects. */
import type { Script } from "../../src/cases.ts";
import { SCHEMA } from "../../src/script.ts";

const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
const OF_OTHER_RELEASES = ["certificates.k8s.io/v1alpha1", "networking.k8s.io/v1beta1", "scheduling.k8s.io/v1alpha1", "scheduling.k8s.io/v1alpha2", "storage.k8s.io/v1alpha1", "storage.k8s.io/v1beta1", "storagemigration.k8s.io/v1alpha1"];
const PATHS = [...SCHEMA.groups().flatMap(({ group, versions }) => versions.map(({ version }) => (group ? `apis/${group}/${version}` : "api/v1"))), ...OF_OTHER_RELEASES.map((version) => `apis/${version}`)];
const BOOTSTRAPPED = [["rbac.authorization.k8s.io", "clusterroles", "clusterrolebindings", "roles", "rolebindings"], ["flowcontrol.apiserver.k8s.io", "flowschemas", "prioritylevelconfigurations"], ["scheduling.k8s.io", "priorityclasses"], ["apiregistration.k8s.io", "apiservices"]];

export function discovery(c: Script): void {
  c.request("version", "GET /version", undefined, { only: ["major", "minor", "emulationMinor", "minCompatibilityMinor"] });
  c.request("groups", "GET /apis");
  for (const root of ["api", "apis"]) c.request(`aggregated discovery of /${root}`, `GET /${root}`, undefined, { accept: AGGREGATED });
  for (const path of PATHS) c.request(`discovery of ${path}`, `GET /${path}`, undefined, { byName: ["resources"] });
}

export function bootstrapObjects(c: Script): void {
  const without = ["managedFields", "status", "uid", "resourceVersion", "creationTimestamp", "generation"];
  for (const [group, ...resources] of BOOTSTRAPPED) {
    for (const resource of resources) c.request(`bootstrap ${resource}`, `GET /apis/${group}/v1/${resource}`, undefined, { without, byName: ["items"] });
  }
}

export function openApi(c: Script): void {
  for (const path of PATHS) c.request(`OpenAPI of ${path}`, `GET /openapi/v3/${path}`, undefined, { hashed: ["paths", "components.schemas"] });
}
