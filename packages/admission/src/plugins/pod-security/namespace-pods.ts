/**
 * Finds the existing pods of a namespace that violate a new enforce level, for warnings: they keep running.
 * Pods of one controller are alike, so one of each is checked first.
 */
import { isTrueIn, type KubernetesObject, objectIn, stringIn, stringMapIn } from "@quorate/object";
import { type StoredObject, timeSliced } from "@quorate/registry";
import { PodUnderCheck } from "./pod-under-check.ts";
import { type LevelVersion, levelText } from "./security-policy.ts";
import { violationsOf } from "./security-standards.ts";

/** Bound: pods that are checked. */
const PODS_MAX = 3000;
/** Bound: how long the client waits for it. */
const TIME_MAX_MS = 1000;

/** Checks the pods of one namespace. */
export class NamespacePods {
  readonly #enforced: LevelVersion;
  /** Exempt runtime classes. */
  readonly #exemptClasses: readonly string[];
  /** Monotonic milliseconds. */
  readonly #newest: number;
  readonly #now: () => number;
  readonly #controllers = new Set<string>();
  /** Pods by what is wrong with them. */
  readonly #found = new Map<string, string[]>();
  #checked = 0;

  constructor(enforced: LevelVersion, exemptClasses: readonly string[], now: () => number, newest: number) {
    this.#newest = newest;
    this.#enforced = enforced;
    this.#exemptClasses = exemptClasses;
    this.#now = now;
  }

  /** The warnings for the client that changed the level, in a fixed order. */
  async warnings(namespace: string, pods: readonly StoredObject[]): Promise<string[]> {
    const endsAt = this.#now() + TIME_MAX_MS;
    const further: StoredObject[] = [];
    let total = pods.length;
    for (const list of [pods, further]) {
      for await (const stored of timeSliced(list)) {
        if (this.#checked >= PODS_MAX || this.#now() >= endsAt) break;
        const pod = stored.decodeSparsely();
        if (this.#exemptClasses.includes(stringIn(pod.spec, "runtimeClassName"))) total--;
        else if (list === pods && this.#isRepeated(pod)) further.push(stored);
        else this.#check(pod);
      }
    }
    return [...this.#summary(namespace, total), ...this.#details()];
  }

  #isRepeated({ metadata }: KubernetesObject): boolean {
    const owner = metadata.ownerReferences?.find((reference) => isTrueIn(reference, "controller"));
    if (owner === undefined) return false;
    const isKnown = this.#controllers.has(owner.uid);
    this.#controllers.add(owner.uid);
    return isKnown;
  }

  #check(pod: KubernetesObject): void {
    this.#checked++;
    const view = new PodUnderCheck(stringMapIn(pod.metadata, "annotations"), objectIn(pod, "spec"));
    const reasons = violationsOf(this.#enforced, view, this.#newest).map(({ reason }) => reason);
    if (reasons.length === 0) return;
    const text = reasons.join(", ");
    const names = this.#found.get(text);
    if (names === undefined) this.#found.set(text, [pod.metadata.name ?? ""]);
    else names.push(pod.metadata.name ?? "");
  }

  #summary(namespace: string, total: number): string[] {
    const texts: string[] = [];
    if (this.#checked < total) {
      const part = `the first ${this.#checked} of ${total} existing pods`;
      texts.push(`new PodSecurity enforce level only checked against ${part}`);
    }
    if (this.#found.size > 0) {
      const level = `the new PodSecurity enforce level "${levelText(this.#enforced)}"`;
      texts.push(`existing pods in namespace "${namespace}" violate ${level}`);
    }
    return texts;
  }

  #details(): string[] {
    return [...this.#found].map(([reasons, names]) => `${podsText(names)}: ${reasons}`).sort();
  }
}

function podsText(names: readonly string[]): string {
  const [first = ""] = [...names].sort();
  const others = names.length - 1;
  return others === 0 ? first : `${first} (and ${others} other ${others === 1 ? "pod" : "pods"})`;
}
