/**
 * The last authenticator: a request without credentials is `system:anonymous`, and authorizers decide what it
 * may do. A request with invalid credentials is rejected instead.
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

/** Whether a path is a health probe or the version. */
export function isProbe(path: string): boolean {
  return PROBES.some((open) => path === open || path.startsWith(`${open}/`));
}

/** Authenticates anonymous requests. */
export class AnonymousAuthenticator implements Authenticator {
  readonly isFallback = true;
  readonly #paths: ReadonlySet<string>;

  /** `paths`: the only paths (exact matches) that allow anonymous requests; none: all. */
  constructor(paths: readonly string[] = []) {
    this.#paths = new Set(paths);
  }

  authenticate({ path }: Credentials): UserInfo | undefined {
    return this.#paths.size === 0 || this.#paths.has(path) ? anonymous : undefined;
  }
}
