/** How requests are forwarded to other servers: plain data, the same in every process that serves. */
export interface ProxySettings {
  /** API servers behind services are reached at their endpoints; absent: at the cluster IP. */
  readonly toEndpoints?: boolean;
  /** API servers behind this one may not send clients elsewhere; absent: so. */
  readonly refusesRedirects?: boolean;
  /** The proxy subresources may reach loopback and link-local addresses: for tests. */
  readonly reachesLoopback?: boolean;
  /** nodes/proxy may reach the kubelet port at a loopback address: the nodes are processes here. */
  readonly reachesLoopbackKubelets?: boolean;
  /** Pods are reached through their kubelets: this server is not in their network. */
  readonly throughKubelets?: boolean;
}
