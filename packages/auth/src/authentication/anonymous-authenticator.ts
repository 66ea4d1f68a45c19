/**
 * The last authenticator: who shows no credentials is `system:anonymous`, and authorizers say what strangers
 * may do. Whoever shows wrong ones is refused instead.
 */
import type { Authenticator, Credentials } from "./authenticator.ts";
import { ANONYMOUS_USER, UNAUTHENTICATED_GROUP, type UserInfo } from "./user-info.ts";

/**
 * Probes of load balancers and kubelets, and the version: open without credentials, each with all below it.
 */
const PROBES: readonly string[] = ["/healthz", "/livez", "/readyz", "/version"];

const anonymous: UserInfo = Object.freeze({
  name: ANONYMOUS_USER,
  uid: "",
  groups: Object.freeze([UNAUTHENTICATED_GROUP]),
  extra: Object.freeze({}),
});

/** Whether a path is asked by who only wants to know how a server is. */
export function isProbe(path: string): boolean {
  return PROBES.some((open) => path === open || path.startsWith(`${open}/`));
}

/** Lets strangers ask. */
export class AnonymousAuthenticator implements Authenticator {
  readonly isFallback = true;
  readonly #paths: ReadonlySet<string>;

  /** `paths`: the only ones that strangers may ask for, exactly so; none: any. */
  constructor(paths: readonly string[] = []) {
    this.#paths = new Set(paths);
  }

  authenticate({ path }: Credentials): UserInfo | undefined {
    return this.#paths.size === 0 || this.#paths.has(path) ? anonymous : undefined;
  }
}
