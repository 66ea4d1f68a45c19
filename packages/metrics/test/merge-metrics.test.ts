import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { Counter, Histogram, Registry } from "prom-client";
import { filterMetrics } from "../src/index.ts";
import { mergeMetrics } from "../src/merge-metrics.ts";
import { MetricsRegistry } from "../src/registry.ts";

async function snapshotOf(requests: number, seconds: number) {
  const registry = new MetricsRegistry();
  registry.counter("requests_total", "Requests.").child({ verb: "GET" }).value += requests;
  registry.histogram("duration_seconds", "Time.", [0.1, 1]).child({}).observe(seconds);
  new Counter({ name: "errors_total", help: "Errors.", registers: [registry] }).inc(requests);
  new Histogram({ name: "sizes", help: "Sizes.", registers: [registry], buckets: [10] }).observe(requests);
  // As it arrives from another process.
  return structuredClone(await registry.getMetricsAsJSON());
}

test("the metrics of several processes are summed up by name and labels", async (t) => {
  const text = await mergeMetrics([await snapshotOf(3, 0.05), await snapshotOf(4, 5)]);
  const lines = text.split("\n");
  for (const line of [
    "# TYPE requests_total counter",
    'requests_total{verb="GET"} 7',
    'duration_seconds_bucket{le="0.1"} 1',
    'duration_seconds_bucket{le="+Inf"} 2',
    "duration_seconds_sum 5.05",
    "duration_seconds_count 2",
    "errors_total 7",
    'sizes_bucket{le="10"} 2',
    "sizes_sum 7",
  ])
    t.true(lines.includes(line), `${line} in\n${text}`);
});

test("what can't be summed up is that of the first process", async (t) => {
  const own = await new MetricsRegistry().measureProcess().getMetricsAsJSON();
  const start = own.find(({ name }) => name === "process_start_time_seconds")!.values[0]!.value;
  const text = await mergeMetrics([own, structuredClone(own)]);
  t.regex(text, new RegExp(`^process_start_time_seconds ${start}$`, "m"));
  t.is(await mergeMetrics([]), "\n");
});

test("a reset hides counters and histograms until they count again, and keeps gauges", async (t) => {
  const registry = new MetricsRegistry();
  const counted = registry.counter("calls", "help").child({ a: "1" });
  counted.value = 5;
  registry.histogram("times", "help", [1]).child({}).observe(2);
  registry.gauge("open", "help").child({}).value = 3;
  const samples = async () => (await registry.metrics()).split("\n").filter((line) => /^\w/.test(line));
  registry.resetCounts();
  t.deepEqual(await samples(), ["open 3"]);
  counted.value++;
  t.deepEqual(await samples(), ['calls{a="1"} 1', "open 3"]);
});

test("a filter drops disabled metrics, and adds up label values that are not allowed", async (t) => {
  const registry = new MetricsRegistry();
  const times = registry.histogram("times", "help", [1]);
  for (const code of ["200", "404", 'a "b" c']) times.child({ code, other: "x" }).observe(2);
  registry.counter("times_total", "help").child({ code: "404" }).value = 1;
  registry.counter("calls", "help").child({}).value = 1;
  const allowed = [{ metric: "times", label: "code", values: ["200"] }];
  const lines = filterMetrics(await registry.metrics(), { disabled: ["calls"], allowed }).split("\n");
  t.deepEqual(
    lines.filter((line) => /_count|_total\{|calls/.test(line)),
    [
      'times_count{code="200",other="x"} 1',
      'times_count{code="unexpected",other="x"} 2',
      'times_total{code="404"} 1',
    ],
  );
});

test("samples without labels are summed up too", async (t) => {
  const registry = new MetricsRegistry();
  registry.collect({ name: "calls", help: "help", type: "counter" }, () => [{ value: 2 }]);
  const snapshot = await registry.getMetricsAsJSON();
  t.regex(await mergeMetrics([snapshot, snapshot]), /^calls 4$/m);
});

test("the text is prom-client's", async (t) => {
  const registry = new MetricsRegistry();
  registry.histogram("times", 'a\\b\n"c"', [0.5]).child({ path: 'a\\b\n"c"' }).observe(2);
  registry.gauge("limit", "help").child({}).value = Number.POSITIVE_INFINITY;
  registry.gauge("floor", "help").child({}).value = Number.NEGATIVE_INFINITY;
  registry.counter("unused", "help");
  new Histogram({ name: "sizes", help: "help", labelNames: ["a"], registers: [registry] }).observe(
    { a: 1 },
    1,
  );
  t.is(await registry.metrics(), await Registry.prototype.metrics.call(registry));
});

test("other work runs while many series are printed or merged", async (t) => {
  const registry = new MetricsRegistry();
  const calls = registry.counter("calls", "help");
  for (let i = 0; i < 10_000; i++) calls.child({ resource: `r${i}` }).value = 1;
  const snapshot = await registry.getMetricsAsJSON();
  for (const scrape of [() => registry.metrics(), () => mergeMetrics([snapshot])]) {
    const turn = nextTurn("turn");
    const text = scrape();
    t.is(await Promise.race([text, turn]), "turn");
    t.is((await text).match(/^calls\{/gm)!.length, 10_000);
  }
});

test("each line has its own labels, whatever those of the lines before it", async (t) => {
  const registry = new MetricsRegistry();
  const calls = registry.counter("calls", "help");
  const all: Record<string, string>[] = [{ a: "1", b: "2" }, { a: '"' }, { a: '"', b: "2" }, {}, { b: "2" }];
  for (const labels of all) calls.child(labels);
  t.deepEqual((await registry.metrics()).split("\n").slice(2, -1), [
    'calls{a="1",b="2"} 0',
    'calls{a="\\""} 0',
    'calls{a="\\"",b="2"} 0',
    "calls 0",
    'calls{b="2"} 0',
  ]);
});

test("a large family is read in several turns, and printed whole", async (t) => {
  const registry = new MetricsRegistry();
  const calls = registry.counter("calls", "help");
  const children = Array.from({ length: 10_000 }, (_, i) => calls.child({ i: `${i}` }));
  const text = registry.metrics();
  await nextTurn();
  children.at(-1)!.value = 1;
  t.deepEqual(
    (await text).split("\n").slice(2, -1),
    children.map(({ value }, i) => `calls{i="${i}"} ${value}`),
  );
});
