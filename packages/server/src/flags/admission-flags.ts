/** The flags of `quorate serve` for admission, with kube-apiserver's names and defaults. */
import type { FlagRow } from "./flag-rows.ts";
import { boolean, integer, list } from "./flag-values.ts";

/** What commander hands over. */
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
  [
    "--enable-admission-plugins <names>",
    "admission plugins to run beside those that are on by default",
    list,
  ],
  ["--disable-admission-plugins <names>", "admission plugins that are on by default", list],
  ["--admission-control <names>", "all admission plugins that are to run; better use the two above", list],
  ["--allow-privileged [boolean]", "whether containers may be privileged (default: true)", boolean],
  ["--admission-control-config-file <file>", "what admission plugins are set up with"],
  [
    "--default-not-ready-toleration-seconds <seconds>",
    "how long pods stay on a node that is not ready (default: 300)",
    integer(0),
  ],
  [
    "--default-unreachable-toleration-seconds <seconds>",
    "how long pods stay on a node that can't be reached (default: 300)",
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
