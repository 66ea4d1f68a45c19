/**
 * Prometheus' text format. Each resource adds some hundred lines to a scrape, so with many CRDs it has
 * 100,000: other work runs between them.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Distribution } from "./distribution.ts";
import type { Family, Labels, Sample } from "./family.ts";

/** Bound: samples that a scrape handles in one turn of the event loop. */
export const TURN_SAMPLES = 4_096;

/** All samples of one series of a histogram. Most lines of a scrape are buckets, and need no object each. */
export interface HistogramSeries {
  readonly labels: Labels;
  readonly distribution: Distribution;
}

/** A family whose samples may be made while they are printed. */
export interface PrintedFamily extends Omit<Family, "values"> {
  readonly values: Iterable<Sample | HistogramSeries>;
}

/** The text of each family, with a newline at its end. */
export async function printFamilies(
  families: Iterable<PrintedFamily> | AsyncIterable<PrintedFamily>,
): Promise<string[]> {
  const texts: string[] = [];
  const labelTexts = new LabelTexts();
  let count = 0;
  for await (const { name, help, type, values } of families) {
    let text = `# HELP ${name} ${help.replace(/[\\\n]/g, escaped)}\n# TYPE ${name} ${type}\n`;
    const lines: string[] = [];
    for (const sample of values) {
      if ("distribution" in sample) {
        lines.push(linesOf(name, sample, labelTexts));
        count += sample.distribution.counts.length + 2;
      } else {
        lines.push(lineOf(name, sample, labelTexts));
        count++;
      }
      if (count < TURN_SAMPLES) continue;
      count = 0;
      // Until it is joined a line is a tree of strings, which every garbage collection would have to copy.
      text += lines.splice(0).join("");
      await nextTurn();
    }
    texts.push(text + lines.join(""));
  }
  return texts;
}

function lineOf(name: string, { metricName = name, labels = {}, value }: Sample, texts: LabelTexts): string {
  const pairs = texts.of(labels);
  return `${metricName}${pairs && `{${pairs}}`} ${numberText(value)}\n`;
}

function linesOf(name: string, { labels, distribution }: HistogramSeries, texts: LabelTexts): string {
  const { bounds, counts, sum } = distribution;
  const pairs = texts.of(labels);
  let total = 0;
  // The first item makes `join` put the name and labels before each bucket.
  const buckets = [""];
  for (let i = 0; i < counts.length; i++) {
    total += counts[i]!;
    buckets.push(`${bounds[i] ?? "+Inf"}"} ${total}\n`);
  }
  const braced = pairs && `{${pairs}}`;
  const totals = `${name}_sum${braced} ${numberText(sum)}\n${name}_count${braced} ${total}\n`;
  return buckets.join(`${name}_bucket{${pairs && `${pairs},`}le="`) + totals;
}

function numberText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  return value === Number.NEGATIVE_INFINITY ? "-Inf" : `${value}`;
}

/** Consecutive samples mostly differ in their last label, so the text before it is reused. */
class LabelTexts {
  /** The labels of the last sample, each with the text that ends with it. */
  readonly #last: { readonly key: string; readonly value: Labels[string]; readonly text: string }[] = [];
  /** Entries from here on are those of earlier samples. */
  #count = 0;

  of(labels: Labels): string {
    const last = this.#last;
    let text = "";
    let at = 0;
    let isSame = true;
    for (const key in labels) {
      const value = labels[key]!;
      isSame &&= at < this.#count && last[at]!.key === key && last[at]!.value === value;
      if (!isSame) {
        const pair = `${key}="${`${value}`.replace(/["\\\n]/g, escaped)}"`;
        last[at] = { key, value, text: at === 0 ? pair : [text, pair].join(",") };
      }
      text = last[at++]!.text;
    }
    this.#count = at;
    return text;
  }
}

function escaped(character: string): string {
  return character === "\n" ? "\\n" : `\\${character}`;
}
