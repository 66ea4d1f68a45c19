/** Admission: the chain, built-in plugins, admission policies and webhooks. */

export type { Admission, AdmissionRequest, Operation } from "./admission.ts";
export { type AdmissionSettings, checkPluginConfiguration } from "./admission-settings.ts";
export { admittedStores } from "./admitted-stores.ts";
export { builtinAdmission } from "./builtin-admission.ts";
export { isControllerManagerRunning } from "./controller-manager-lease.ts";
export type { ManifestDocument } from "./manifests/read-manifests.ts";
export type { ManifestSources } from "./manifests/static-manifests.ts";
export { ADMISSION_PLUGINS, chosenPlugins } from "./plugin-names.ts";
export { addExtendedResources } from "./plugins/limits/extended-resource-usage.ts";
export { isInScope, scopesOf } from "./plugins/limits/quota-scopes.ts";
export { usageOf } from "./plugins/limits/quota-usage.ts";
