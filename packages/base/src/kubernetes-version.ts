/** The Kubernetes release whose API is served; the generated tables come from the same release. */

/** The one place in the product that states the release. */
export const KUBERNETES = { major: 1, minor: 37, patch: 2 } as const;
/** `major.minor`, as in OpenAPI documents and `quorate version`. */
export const KUBERNETES_VERSION = `${KUBERNETES.major}.${KUBERNETES.minor}`;
/** `vmajor.minor.patch`, as in `/version` and a node's kubeletVersion. */
export const KUBERNETES_RELEASE = `v${KUBERNETES_VERSION}.${KUBERNETES.patch}`;
