/** The objects that the cases of pods start from. */
export const container = (name: string, more: object = {}) => ({ name, image: "app:1", ...more });
/** Containers c0, c1, ... that differ in one field, so that one request tries many values. */
export const containersWith = (key: string, values: readonly unknown[], prefix = "c") => values.map((value, index) => container(prefix + index, { [key]: value }));
/** Volumes v0, v1, ... with these sources. */
export const volumesOf = (sources: readonly object[]) => sources.map((source, index) => ({ name: `v${index}`, ...source }));
export const sized = (cpu: string, memory: string) => ({ requests: { cpu, memory }, limits: { cpu, memory } });

export const POD = { apiVersion: "v1", kind: "Pod", spec: { automountServiceAccountToken: false, containers: [container("app")] } };
export const TEMPLATE = { apiVersion: "v1", kind: "PodTemplate", template: { spec: { containers: [container("app")] } } };
export const MIRROR = { "metadata.annotations[kubernetes.io/config.mirror]": "hash", "spec.nodeName": "node-a" };
export const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
export const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
