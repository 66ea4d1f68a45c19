/** Proxy settings: plain data, the same in every serving process. */
export interface ProxySettings {
  /** Aggregated API servers are reached at their endpoints; absent: at the cluster IP. */
  readonly toEndpoints?: boolean;
  /** Rejects redirects from aggregated API servers; default true. */
  readonly refusesRedirects?: boolean;
  /** The proxy subresources may reach loopback and link-local addresses: for tests. */
  readonly reachesLoopback?: boolean;
  /** nodes/proxy may reach the kubelet port at a loopback address: the nodes are processes here. */
  readonly reachesLoopbackKubelets?: boolean;
  /** Pods are reached through their kubelets: this server is not in their network. */
  readonly throughKubelets?: boolean;
}
