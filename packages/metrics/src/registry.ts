/**
 * The Prometheus registry. prom-client measures the process. Its counters and histograms are not used:
 * they hash their labels at each update, while a child here is a plain number.
 */
import { collectDefaultMetrics, type Metric, Registry } from "prom-client";
import { Distribution } from "./distribution.ts";
import { type Family, histogramSamples, type Sample } from "./family.ts";
import type { Meter, MeteredFamily, MeterLabels, Tally } from "./meter.ts";
import { type HistogramSeries, type PrintedFamily, printFamilies } from "./print-families.ts";

type Header = Omit<Family, "values">;

let shared: MetricsRegistry | undefined;

/** Families are printed in the order of their registration. */
export class MetricsRegistry extends Registry implements Meter {
  readonly #families = new Map<string, MeteredFamily<unknown>>();
  /** The same families for `metrics`, read series by series: with many CRDs one has 100,000 samples. */
  readonly #printed = new Map<string, () => PrintedFamily>();
  readonly #resets: (() => void)[] = [];

  counter(name: string, help: string, aggregator?: "sum" | "max"): MeteredFamily<Tally> {
    return this.#family({ name, help, type: "counter", aggregator }, newTally, tallySamples);
  }

  gauge(name: string, help: string, aggregator?: Header["aggregator"]): MeteredFamily<Tally> {
    return this.#family({ name, help, type: "gauge", aggregator }, newTally, tallySamples);
  }

  histogram(name: string, help: string, bounds: readonly number[]): MeteredFamily<Distribution> {
    const samples = (labels: MeterLabels, child: Distribution) => histogramSamples(name, labels, child);
    return this.#family({ name, help, type: "histogram" }, () => new Distribution(bounds), samples);
  }

  /** Adds a family whose samples are read at each scrape. */
  collect(header: Header, read: () => Family["values"] | Promise<Family["values"]>): void {
    const { name, help, type, aggregator = "sum" } = header;
    // prom-client can't aggregate a sample without `labels`.
    const labelled = (sample: Sample) => (sample.labels ? sample : { ...sample, labels: {} });
    const get = async () => ({ name, help, type, aggregator, values: (await read()).map(labelled) });
    this.registerMetric({ name, get } as unknown as Metric);
  }

  /** Prometheus text. Other work may run between the reading of two series. */
  override async metrics(): Promise<string> {
    return (await printFamilies(this.#read())).join("\n");
  }

  async *#read(): AsyncGenerator<PrintedFamily> {
    // prom-client declares `type` as an enum, but it is the same string.
    for (const { name } of this.getMetricsAsArray()) {
      yield this.#printed.get(name)?.() ?? ((await this.getSingleMetric(name)!.get()) as unknown as Family);
    }
  }

  /**
   * Sets counters and histograms to zero; their series are not served until they count again. Gauges and
   * the families of `collect` describe their source, and stay.
   */
  resetCounts(): void {
    for (const reset of this.#resets) reset();
  }

  /** Measures CPU, memory and the event loop from now on, with observers and timers that never end. */
  measureProcess(): this {
    collectDefaultMetrics({ register: this });
    return this;
  }

  /** The same from observers that all registries share, so that a stopped server can be collected. */
  addProcessMetrics(): void {
    shared ??= new MetricsRegistry().measureProcess();
    for (const { name } of shared.getMetricsAsArray()) this.registerMetric(shared.getSingleMetric(name)!);
  }

  #family<Child extends Tally | Distribution>(
    header: Header,
    make: () => Child,
    samples: (labels: MeterLabels, child: Child) => Sample[],
  ) {
    const known = this.#families.get(header.name);
    if (known !== undefined) return known as MeteredFamily<Child>;
    const children = new Map<string, readonly [MeterLabels, Child]>();
    const family: MeteredFamily<Child> = {
      child(labels) {
        const key = JSON.stringify(labels);
        if (!children.has(key)) children.set(key, [labels, make()]);
        return children.get(key)![1];
      },
      reset: () => children.clear(),
    };
    // Owners cache their children, so a reset keeps them.
    const wasReset = new WeakSet<Child>();
    if (header.type !== "gauge") {
      this.#resets.push(() => {
        for (const [, child] of children.values()) {
          setToZero(child);
          wasReset.add(child);
        }
      });
    }
    function* read<Item>(itemsOf: (labels: MeterLabels, child: Child) => Item[]): Generator<Item> {
      for (const [labels, child] of children.values()) {
        if (!wasReset.has(child) || !isZero(child)) yield* itemsOf(labels, child);
      }
    }
    this.collect(header, () => [...read(samples)]);
    this.#printed.set(header.name, () => ({ ...header, values: read(printedSeries) }));
    this.#families.set(header.name, family);
    return family;
  }
}

function setToZero(child: Tally | Distribution): void {
  if (child instanceof Distribution) child.reset();
  else child.value = 0;
}

function isZero(child: Tally | Distribution): boolean {
  return child instanceof Distribution ? child.counts.every((count) => count === 0) : child.value === 0;
}

const newTally = (): Tally => ({ value: 0 });
const tallySamples = (labels: MeterLabels, { value }: Tally): Sample[] => [{ labels, value }];

function printedSeries(labels: MeterLabels, child: Tally | Distribution): (Sample | HistogramSeries)[] {
  return child instanceof Distribution ? [{ labels, distribution: child }] : tallySamples(labels, child);
}

/** Prometheus text of families that were computed for one scrape, as the store's from one status. */
export async function familiesText(families: readonly Family[]): Promise<string> {
  return (await printFamilies(families)).join("");
}
