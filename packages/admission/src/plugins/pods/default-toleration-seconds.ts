/**
 * DefaultTolerationSeconds: pods stay five minutes on a node that is not ready or can't be reached, unless
 * they have their own tolerations.
 */
import { type JsonObject, objectsIn, stringIn } from "@quorate/object";
import type { AdmissionPlugin, AdmissionRequest, AdmissionTarget } from "../../admission.ts";
import { isObjectOf } from "../../target.ts";

const SECONDS = 300;
const EFFECT = "NoExecute";

/** --default-not-ready-toleration-seconds and --default-unreachable-toleration-seconds. */
export interface TolerationSeconds {
  readonly notReady?: number;
  readonly unreachable?: number;
}

/** Fills in tolerations of pods. */
export class DefaultTolerationSeconds implements AdmissionPlugin {
  readonly name = "DefaultTolerationSeconds";
  readonly #seconds: Readonly<Record<string, number>>;

  constructor({ notReady = SECONDS, unreachable = SECONDS }: TolerationSeconds = {}) {
    this.#seconds = {
      "node.kubernetes.io/not-ready": notReady,
      "node.kubernetes.io/unreachable": unreachable,
    };
  }

  concerns(target: AdmissionTarget): boolean {
    return isObjectOf(target, "", "pods") && (target.operation === "CREATE" || target.operation === "UPDATE");
  }

  mutate({ object }: AdmissionRequest): void {
    const pod = object!;
    pod.spec ??= {};
    const tolerations = objectsIn(pod.spec, "tolerations");
    const missing = Object.keys(this.#seconds).filter(
      (key) => !tolerations.some((item) => tolerates(item, key)),
    );
    if (missing.length === 0) return;
    const added = missing.map((key) => ({
      key,
      operator: "Exists",
      effect: EFFECT,
      tolerationSeconds: this.#seconds[key]!,
    }));
    pod.spec.tolerations = [...tolerations, ...added];
  }
}

function tolerates(toleration: JsonObject, taint: string): boolean {
  const key = stringIn(toleration, "key");
  const effect = stringIn(toleration, "effect");
  return (key === "" || key === taint) && (effect === "" || effect === EFFECT);
}
