/** Defaults of the object stores. Separate, so that flags can show them without loading the stores. */

/** The same as kube-apiserver's. */
export const STORE_DEFAULTS = {
  root: "/registry",
  eventTtlSeconds: 3_600,
  serviceCidr: "10.0.0.0/24",
  /** Both ends are inclusive. */
  nodePorts: { first: 30_000, last: 32_767 },
} as const;
