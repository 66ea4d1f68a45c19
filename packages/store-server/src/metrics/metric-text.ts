/** Numbers of the store in Prometheus' text form. */
import type { DurationSummary } from "@quorate/replica";

/** A metric without labels. */
export type Row = readonly [name: string, help: string, type: "gauge" | "counter", value: number];

/** One block a row. */
export function textOf(rows: readonly Row[]): string {
  const blocks = rows.map(
    ([name, help, type, value]) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${value}\n`,
  );
  return blocks.join("");
}

/** A histogram's text; `labels` are as they stand between braces, empty for none. */
export function histogram(
  name: string,
  help: string,
  series: readonly (readonly [labels: string, summary: DurationSummary])[],
): string {
  if (series.length === 0) return "";
  const unitMs = name.endsWith("_milliseconds") ? 1 : 1000;
  const lines = series.flatMap(([labels, { boundsMs, buckets, count, sumMs }]) => {
    const before = labels === "" ? "" : `${labels},`;
    const alone = labels === "" ? "" : `{${labels}}`;
    return [
      ...boundsMs.map(
        (ms, i) => `${name}_bucket{${before}le="${Number((ms / unitMs).toPrecision(9))}"} ${buckets[i]}`,
      ),
      `${name}_bucket{${before}le="+Inf"} ${count}`,
      `${name}_sum${alone} ${sumMs / unitMs}`,
      `${name}_count${alone} ${count}`,
    ];
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} histogram\n${lines.join("\n")}\n`;
}
