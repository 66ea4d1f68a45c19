/**
 * Finds the existing pods of a namespace that violate a new enforce level, for warnings: they keep running.
 * Pods of one controller are alike, so one of each is checked first.
 */

import {
  addToGroup,
  isTrueIn,
  type KubernetesObject,
  objectIn,
  objectJson,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { type StoredObject, timeSliced } from "@quorate/registry";
import { isCheckedAnnotation } from "./baseline-checks.ts";
import { CHECKED_SPEC_FIELDS } from "./checked-fields.ts";
import { PodUnderCheck } from "./pod-under-check.ts";
import { type LevelVersion, levelText } from "./security-policy.ts";
import { violationsOf } from "./security-standards.ts";

/** Bound: pods that are checked. */
const PODS_MAX = 3000;
/** Bound: how long the client waits for it. */
const TIME_MAX_MS = 1000;

const POD_FIELDS = {
  metadata: { annotations: true, ownerReferences: { uid: true, controller: true } },
  spec: { ...CHECKED_SPEC_FIELDS, runtimeClassName: true },
} as const;

interface NamedPod {
  readonly name: string;
  /** Has only `POD_FIELDS`. */
  readonly pod: KubernetesObject;
}

/** Checks the pods of one namespace. */
export class NamespacePods {
  readonly #enforced: LevelVersion;
  /** Exempt runtime classes. */
  readonly #exemptClasses: readonly string[];
  readonly #newest: number;
  /** Monotonic milliseconds. */
  readonly #now: () => number;
  readonly #controllers = new Set<string>();
  /** Pods by what is wrong with them. */
  readonly #found = new Map<string, string[]>();
  /** What is wrong, by the JSON of the checked fields. */
  readonly #reasons = new Map<string, string>();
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
    const repeated: NamedPod[] = [];
    let total = pods.length;
    for await (const stored of timeSliced(pods)) {
      if (this.#now() >= endsAt) break;
      const { name } = stored;
      const pod = stored.decodeSparsely(POD_FIELDS);
      if (this.#exemptClasses.includes(stringIn(pod.spec, "runtimeClassName"))) total--;
      else if (!this.#isRepeated(pod)) this.#check({ name, pod });
      else if (repeated.length < PODS_MAX) repeated.push({ name, pod });
    }
    for await (const one of timeSliced(repeated)) {
      if (this.#now() >= endsAt) break;
      this.#check(one);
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

  #check({ name, pod }: NamedPod): void {
    if (this.#checked >= PODS_MAX) return;
    this.#checked++;
    const reasons = this.#reasonsOf(pod);
    if (reasons !== "") addToGroup(this.#found, reasons, name);
  }

  #reasonsOf(pod: KubernetesObject): string {
    const spec = objectIn(pod, "spec");
    const annotations = Object.entries(stringMapIn(pod.metadata, "annotations")).filter(([key]) =>
      isCheckedAnnotation(key),
    );
    const key = objectJson([annotations, spec]);
    let reasons = this.#reasons.get(key);
    if (reasons === undefined) {
      const view = new PodUnderCheck(Object.fromEntries(annotations), spec);
      reasons = violationsOf(this.#enforced, view, this.#newest)
        .map(({ reason }) => reason)
        .join(", ");
      this.#reasons.set(key, reasons);
    }
    return reasons;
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
