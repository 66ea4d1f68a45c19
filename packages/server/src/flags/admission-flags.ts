/** The flags of `quorate serve` for admission, with kube-apiserver's names and defaults. */
import type { FlagRow } from "./flag-rows.ts";
import { boolean, integer, list } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface AdmissionFlags {
  readonly enableAdmissionPlugins?: readonly string[];
  readonly disableAdmissionPlugins?: readonly string[];
  readonly admissionControl?: readonly string[];
  readonly admissionControlConfigFile?: string;
  readonly defaultNotReadyTolerationSeconds?: number;
  readonly defaultUnreachableTolerationSeconds?: number;
  readonly allowPrivileged?: boolean;
}

/** Listed with the flags of the API. */
export const ADMISSION_FLAGS: readonly FlagRow[] = [
  ["--enable-admission-plugins <names>", "admission plugins to enable in addition to the default ones", list],
  ["--disable-admission-plugins <names>", "default admission plugins to disable", list],
  ["--admission-control <names>", "the complete list of admission plugins; prefer the two flags above", list],
  ["--allow-privileged [boolean]", "allow privileged containers (default: true)", boolean],
  ["--admission-control-config-file <file>", "plugin configuration (AdmissionConfiguration)"],
  [
    "--default-not-ready-toleration-seconds <seconds>",
    "default tolerationSeconds of pods for the not-ready taint (default: 300)",
    integer(0),
  ],
  [
    "--default-unreachable-toleration-seconds <seconds>",
    "default tolerationSeconds of pods for the unreachable taint (default: 300)",
    integer(0),
  ],
];

/** As commander names them. */
export const ADMISSION_FLAG_NAMES: readonly (keyof AdmissionFlags)[] = [
  "enableAdmissionPlugins",
  "disableAdmissionPlugins",
  "admissionControl",
  "admissionControlConfigFile",
  "defaultNotReadyTolerationSeconds",
  "defaultUnreachableTolerationSeconds",
  "allowPrivileged",
];
