/**
 * The port to the leases of the lease endpoint reconciler: one per API server address, which expires unless
 * it is renewed. kube-apiserver stores them in etcd under `masterleases/`, next to the objects.
 */
export interface ApiServerLeases {
  /** Renews the lease of an address, creating it if absent. */
  renew(address: string): Promise<void>;
  remove(address: string): Promise<void>;
  list(): Promise<readonly string[]>;
}
