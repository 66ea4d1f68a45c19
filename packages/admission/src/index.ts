/** Admission: the chain, built-in plugins, admission policies and webhooks. */

export type { Admission, AdmissionRequest, Operation } from "./admission.ts";
export { type AdmissionSettings, checkPluginConfiguration } from "./admission-settings.ts";
export { admittedStores } from "./admitted-stores.ts";
export { builtinAdmission } from "./builtin-admission.ts";
export type { ManifestDocument } from "./manifests/read-manifests.ts";
export type { ManifestSources } from "./manifests/static-manifests.ts";
export { ADMISSION_PLUGINS, chosenPlugins } from "./plugin-names.ts";
