/**
 * Credentials for admission webhooks: users of a kubeconfig, each named after the server that it is for, as
 * kube-apiserver reads them.
 *
 *     hooks.example.com        that host, port 443        hooks.example.com:8443   that host and port
 *     audit.kube-system.svc    a service                  *.example.com            every host below
 *     *                        all others
 */
import type { WebhookEndpoint } from "./webhook-client.ts";

/** The credentials of one user. */
export type WebhookCredential = Pick<
  WebhookEndpoint,
  | "cert"
  | "key"
  | "token"
  | "username"
  | "password"
  | "tokenFile"
  | "certFile"
  | "keyFile"
  | "exec"
  | "impersonation"
>;

/** Plain data, files read. */
export interface WebhookUsers {
  readonly byName: Readonly<Record<string, WebhookCredential>>;
  /** For servers that no name matches: the user of the current context. */
  readonly fallback?: string;
}

/** Finds the user for a server. */
export class WebhookCredentials {
  readonly #users: WebhookUsers;

  constructor(users: WebhookUsers) {
    this.#users = users;
  }

  /** `address` is `host:port`. */
  find(address: string): WebhookCredential | undefined {
    const { byName, fallback } = this.#users;
    const host = address.endsWith(":443") ? address.slice(0, -":443".length) : undefined;
    const names = [...namesOf(address), ...(host === undefined ? [] : namesOf(host)), "*", fallback ?? ""];
    const name = names.find((one) => Object.hasOwn(byName, one));
    return name === undefined ? undefined : byName[name];
  }
}

/** `a.b.c` -> `a.b.c`, `*.b.c`, `*.c`. */
function namesOf(address: string): string[] {
  const steps = address.split(".");
  return [address, ...steps.slice(1).map((_, i) => `*.${steps.slice(i + 1).join(".")}`)];
}
