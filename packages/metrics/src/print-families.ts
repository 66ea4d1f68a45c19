/**
 * Prometheus' text format. Each resource adds some hundred lines to a scrape, so with many CRDs it has
 * 100,000: other work runs between them.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Family, Sample } from "./family.ts";

/** Bound: samples that a scrape handles in one turn of the event loop. */
export const TURN_SAMPLES = 4_096;

/** The text of each family, with a newline at its end. */
export async function printFamilies(families: Iterable<Family> | AsyncIterable<Family>): Promise<string[]> {
  const texts: string[] = [];
  let count = 0;
  for await (const { name, help, type, values } of families) {
    const lines = [`# HELP ${name} ${help.replace(/[\\\n]/g, escaped)}\n# TYPE ${name} ${type}\n`];
    for (const sample of values) {
      lines.push(lineOf(name, sample));
      if (++count % TURN_SAMPLES === 0) await nextTurn();
    }
    texts.push(lines.join(""));
  }
  return texts;
}

function lineOf(name: string, { metricName = name, labels = {}, value }: Sample): string {
  const pairs = Object.keys(labels).map((key) => `${key}="${`${labels[key]}`.replace(/["\\\n]/g, escaped)}"`);
  const number = value === Number.POSITIVE_INFINITY ? "+Inf" : `${value}`.replace("Infinity", "Inf");
  return `${metricName}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${number}\n`;
}

function escaped(character: string): string {
  return character === "\n" ? "\\n" : `\\${character}`;
}
