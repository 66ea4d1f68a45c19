/**
 * `--disabled-metrics` and `--allow-metric-labels`, applied to the text of a scrape, so that they cover every
 * source of it and cost a request nothing.
 *
 *   allowed: requests, code: 200      requests{code="200"} 5       requests{code="200"} 5
 *                                     requests{code="404"} 2   ->  requests{code="unexpected"} 3
 *                                     requests{code="500"} 1
 */

/** Which metrics and label values are served; plain data. */
export interface MetricsFilter {
  /** Names of metrics that are not served. */
  readonly disabled: readonly string[];
  /** Any other value of such a label is served as `unexpected`. */
  readonly allowed: readonly {
    readonly metric: string;
    readonly label: string;
    readonly values: readonly string[];
  }[];
}

const HEADER = /^# HELP (\S+)/;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

/** `text` is in Prometheus' format, and each family begins with its HELP line. */
export function filterMetrics(text: string, { disabled, allowed }: MetricsFilter): string {
  if (disabled.length === 0 && allowed.length === 0) return text;
  const families = text.split(/^(?=# HELP )/m).map((family) => {
    const name = HEADER.exec(family)?.[1] ?? "";
    if (disabled.includes(name)) return "";
    const rules = allowed.filter(({ metric }) => metric === name);
    return rules.length === 0 ? family : restrictLabels(family, rules);
  });
  return families.join("");
}

/** Series that become the same are added up. */
function restrictLabels(family: string, rules: MetricsFilter["allowed"]): string {
  const lines = family.split("\n").filter((line) => line !== "");
  const sums = new Map<string, number>();
  for (const line of lines.filter((one) => !one.startsWith("#"))) {
    const space = line.lastIndexOf(" ");
    const series = line.slice(0, space).replace(LABEL, (pair, label: string, value: string) => {
      const isAllowed = rules.every((rule) => rule.label !== label || rule.values.includes(value));
      return isAllowed ? pair : `${label}="unexpected"`;
    });
    sums.set(series, (sums.get(series) ?? 0) + Number(line.slice(space + 1)));
  }
  const samples = Array.from(sums, ([series, sum]) => `${series} ${sum}`);
  return `${[...lines.filter((line) => line.startsWith("#")), ...samples].join("\n")}\n\n`;
}
