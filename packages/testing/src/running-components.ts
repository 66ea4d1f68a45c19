/**
 * Whether a kube-controller-manager or a kube-scheduler runs against a control plane. Their Leases do not
 * tell: one that was killed a moment ago has left the same.
 */
import type { FaultTarget } from "@quorate/apiserver";

/** The names of their programs, with which their user agents begin, and of their Leases in `kube-system`. */
export const COMPONENTS: readonly string[] = ["kube-controller-manager", "kube-scheduler"];

const LEASES = "/registry/leases/kube-system/";

/** A component runs while it has a watch open. */
export class RunningComponents {
  readonly #watches = new Map(COMPONENTS.map((name) => [name, 0]));

  /** For every request. */
  note({ info, userAgent, onClose }: FaultTarget): void {
    if (info.verb !== "watch") return;
    const [name = ""] = userAgent.split("/", 1);
    if (!this.#watches.has(name)) return;
    const count = (change: number) => void this.#watches.set(name, this.#watches.get(name)! + change);
    count(1);
    onClose(() => count(-1));
  }

  /** The store's keys of the Leases of those that run. */
  leaseKeys(): readonly string[] {
    return COMPONENTS.filter((name) => this.#watches.get(name)! > 0).map((name) => LEASES + name);
  }
}
