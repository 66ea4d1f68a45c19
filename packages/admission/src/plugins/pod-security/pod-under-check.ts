/** A pod, or the template of one, prepared for the Pod Security Standards checks. */
import { fieldOf, type JsonObject, objectIn, objectsIn, stringIn } from "@quorate/object";

/** Why a check rejects a pod: a short reason and the details. */
export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/** Undefined if the pod passes. */
export type PodCheck = (pod: PodUnderCheck) => Violation | undefined;

/** Read once, then shown to every check. */
export class PodUnderCheck {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: JsonObject;
  /** Of the whole pod. */
  readonly security: JsonObject;
  /** All kinds of containers, in the order in which messages name them. */
  readonly containers: readonly JsonObject[];

  constructor(annotations: Readonly<Record<string, string>>, spec: JsonObject) {
    this.annotations = annotations;
    this.spec = spec;
    this.security = objectIn(spec, "securityContext");
    this.containers = ["initContainers", "containers", "ephemeralContainers"].flatMap((list) =>
      objectsIn(spec, list),
    );
  }

  get isWindows(): boolean {
    return stringIn(objectIn(this.spec, "os"), "name") === "windows";
  }

  /** Whether the pod runs in a user namespace (`hostUsers: false`). */
  get hasUserNamespace(): boolean {
    return fieldOf(this.spec, "hostUsers") === false;
  }

  /** Names of the containers whose security context, {} where there is none, fails the check. */
  namesWhere(isWrong: (security: JsonObject, container: JsonObject) => boolean): string[] {
    return this.containers
      .filter((container) => isWrong(objectIn(container, "securityContext"), container))
      .map((container) => stringIn(container, "name"));
  }
}

/** `container "a"`, `containers "a", "b"`. */
export function containersText(names: readonly string[]): string {
  return `${counted(names.length, "container")} ${quoted(names)}`;
}

/** Who set something: `pod and containers "a", "b"`; "" if none did. */
export function settersText(isPod: boolean, names: readonly string[]): string {
  return [...(isPod ? ["pod"] : []), ...(names.length > 0 ? [containersText(names)] : [])].join(" and ");
}

/** The distinct strings, sorted and quoted. */
export function quoted(texts: readonly string[]): string {
  return texts.map((text) => `"${text}"`).join(", ");
}

/** The distinct strings, in byte order. */
export function distinct(texts: Iterable<string>): string[] {
  return [...new Set(texts)].sort();
}

/** The word in singular or plural. */
export function counted(count: number, word: string): string {
  return count === 1 ? word : `${word}s`;
}
