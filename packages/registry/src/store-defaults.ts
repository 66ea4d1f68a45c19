/** What holds for object stores where nobody says otherwise. Flags show these without loading the stores. */

/** Those of kube-apiserver. */
export const STORE_DEFAULTS = {
  root: "/registry",
  eventTtlSeconds: 3_600,
  serviceCidr: "10.0.0.0/24",
  /** Both ends belong to it. */
  nodePorts: { first: 30_000, last: 32_767 },
} as const;
