/** Authentication attempts and their latency, under kube-apiserver's metric names. */
import type { UserInfo } from "@quorate/auth";
import type { Distribution, MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";

/** `failure`: no credentials, or no authenticator recognized them. `error`: they were invalid. */
export type AuthenticationResult = "success" | "failure" | "error";

const DURATION_BOUNDS = Array.from({ length: 15 }, (_, i) => 0.001 * 2 ** i);
/** Users whose name is a label value; all others are counted by category. */
const KNOWN_USERS: ReadonlySet<string> = new Set([
  ...["admin", "client", "kube_proxy", "kubelet", "system:serviceaccount:kube-system:default"],
]);

/** The authentication metrics of one server. */
export class AuthenticationMetrics {
  readonly #users: MeteredFamily<Tally>;
  readonly #byLabel = new Map<string, Tally>();
  readonly #attempts: Readonly<Record<AuthenticationResult, Tally>>;
  readonly #durations: Readonly<Record<AuthenticationResult, Distribution>>;

  constructor(registry: MetricsRegistry) {
    this.#users = registry.counter(
      "authenticated_user_requests",
      "Counter of authenticated requests broken out by username.",
    );
    const attempts = registry.counter("authentication_attempts", "Counter of authenticated attempts.");
    const durations = registry.histogram(
      "authentication_duration_seconds",
      "Authentication duration in seconds broken out by result.",
      DURATION_BOUNDS,
    );
    const ofEach = <T>(child: (labels: { result: string }) => T): Record<AuthenticationResult, T> => ({
      success: child({ result: "success" }),
      failure: child({ result: "failure" }),
      error: child({ result: "error" }),
    });
    this.#attempts = ofEach((labels) => attempts.child(labels));
    this.#durations = ofEach((labels) => durations.child(labels));
  }

  /** `user`: the authenticated user, if any. */
  count(result: AuthenticationResult, durationMs: number, user?: UserInfo): void {
    this.#attempts[result].value++;
    this.#durations[result].observe(durationMs / 1000);
    if (user === undefined) return;
    const username = labelOf(user.name);
    let requests = this.#byLabel.get(username);
    if (requests === undefined) {
      requests = this.#users.child({ username });
      this.#byLabel.set(username, requests);
    }
    requests.value++;
  }
}

function labelOf(name: string): string {
  if (KNOWN_USERS.has(name)) return name;
  return name.includes("@") ? "email_id" : "other";
}
