/**
 * `--controllers` as kube-controller-manager parses it: `*` for all that are enabled by default, `name` to
 * enable one, `-name` to disable it. The first entry for a controller wins.
 */
import { CodedError } from "@quorate/base";

/** The controllers that kube-controller-manager also has, by its names. */
export const CONTROLLER_NAMES = [
  "namespace-controller",
  "garbage-collector-controller",
  "serviceaccount-controller",
  "serviceaccount-token-controller",
  "root-ca-certificate-publisher-controller",
  "clusterrole-aggregation-controller",
  "persistentvolumeclaim-protection-controller",
  "persistentvolume-protection-controller",
  "volumeattributesclass-protection-controller",
  "validatingadmissionpolicy-status-controller",
  "resourcequota-controller",
] as const;

/** One of CONTROLLER_NAMES. */
export type ControllerName = (typeof CONTROLLER_NAMES)[number];

/** The result of `--controllers`. */
export interface ControllerSelection {
  readonly enabled: ReadonlySet<ControllerName>;
  /** Those that are enabled by name, not by `*`: they keep running beside a kube-controller-manager. */
  readonly named: ReadonlySet<ControllerName>;
}

/** Throws BAD_FLAGS for a name that no controller has. */
export function selectControllers(words: readonly string[]): ControllerSelection {
  for (const word of words) {
    const name = word.replace(/^-/, "");
    if (name === "*" || CONTROLLER_NAMES.includes(name as ControllerName)) continue;
    const known = CONTROLLER_NAMES.join(", ");
    throw new CodedError("BAD_FLAGS", `--controllers names "${name}", which is none of ${known}`);
  }
  const isOn = (name: ControllerName) => {
    const word = words.find((one) => one === name || one === `-${name}`);
    return word === undefined ? words.includes("*") : word === name;
  };
  const enabled = CONTROLLER_NAMES.filter(isOn);
  return { enabled: new Set(enabled), named: new Set(enabled.filter((name) => words.includes(name))) };
}
