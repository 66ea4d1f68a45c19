/** The flags of `quorate serve` for profiling, metrics and `/logs`, as kube-apiserver has them. */
import type { DiagnosticsSettings } from "@quorate/apiserver";
import { CodedError } from "@quorate/base";
import { readYamlFile } from "@quorate/host/read-yaml-file";
import type { MetricsFilter } from "@quorate/metrics";
import { isObject } from "@quorate/object";
import type { FlagRow } from "./flag-rows.ts";
import { boolean, list, pairs } from "./flag-values.ts";

/** The parsed flags, as commander returns them. */
export interface DiagnosticsFlags {
  readonly profiling: boolean;
  readonly debugSocketPath?: string;
  readonly deprecatedApiLog?: string;
  readonly enableLogsHandler: boolean;
  readonly disabledMetrics?: readonly string[];
  readonly allowMetricLabels?: Readonly<Record<string, string>>;
  readonly allowMetricLabelsManifest?: string;
}

const LOGS_DIRECTORY = "/var/log";

/** One pair, or several in double quotes with commas between them, as Go's flag library reads them. */
function labelPairs(
  text: string,
  before: Readonly<Record<string, string>> | undefined,
): Record<string, string> {
  const quoted = /^"[^"]*"(,"[^"]*")*$/.test(text) ? text.slice(1, -1).split('","') : [text];
  return quoted.reduce((all, one) => pairs(one, all), { ...before });
}

/** Listed under a heading of their own. */
export const DIAGNOSTICS_FLAGS: readonly FlagRow[] = [
  ["--profiling [boolean]", "serve /debug/pprof, /debug/flags/v and DELETE /metrics", boolean, true],
  ["--debug-socket-path <path>", "Unix socket with /debug/pprof and /debug/flags/v, without authentication"],
  ["--enable-logs-handler [boolean]", `serve the files of ${LOGS_DIRECTORY} at /logs`, boolean, false],
  ["--deprecated-api-log <file>", "append a JSON line for each deprecated or removed API that a client uses"],
  ["--disabled-metrics <names>", "metrics that are not served", list],
  [
    "--allow-metric-labels <rule>",
    "metric,label=value,value: other values of that label are served as unexpected",
    labelPairs,
  ],
  ["--allow-metric-labels-manifest <file>", "YAML map of such rules; --allow-metric-labels replaces it"],
];

function fail(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

async function allowedLabels(flags: DiagnosticsFlags): Promise<MetricsFilter["allowed"]> {
  const { allowMetricLabels: given, allowMetricLabelsManifest: file } = flags;
  const flag = given ? "--allow-metric-labels" : "--allow-metric-labels-manifest";
  const rules: unknown = given ?? (file === undefined ? {} : ((await readYamlFile(flag, file)) ?? {}));
  if (!isObject(rules)) fail(`${flag} ${file} must be a map like "metric,label": "value,value"`);
  return Object.entries(rules).map(([key, values]) => {
    const [, metric, label] = /^([a-zA-Z_:][\w:]*), *([a-zA-Z_]\w*)$/.exec(key) ?? [];
    if (metric === undefined || label === undefined || typeof values === "object") {
      fail(`${flag}: ${JSON.stringify(key)} must be like metric,label, with values like value,value`);
    }
    return {
      metric,
      label,
      values: String(values)
        .replace(/^'(.*)'$/, "$1")
        .split(","),
    };
  });
}

/** `values` are those of all flags, for `/flagz`. Throws BAD_FLAGS. */
export async function readDiagnosticsSettings(
  flags: DiagnosticsFlags,
  values: Readonly<Record<string, string>>,
): Promise<DiagnosticsSettings> {
  return {
    isProfiling: flags.profiling,
    logsDirectory: flags.enableLogsHandler ? LOGS_DIRECTORY : undefined,
    flags: values,
    metricsFilter: { disabled: flags.disabledMetrics ?? [], allowed: await allowedLabels(flags) },
    startedAtMs: performance.timeOrigin,
  };
}
