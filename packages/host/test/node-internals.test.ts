/** Each test fails on a Node that no longer has what it names: see docs/node-internals.md. */
import { spawnSync } from "node:child_process";
import { getHeapSpaceStatistics } from "node:v8";
import test from "ava";

/** In a process of its own, since both change the whole engine. */
function run(file: string, code: string): { stdout: string; stderr: string } {
  const module = JSON.stringify(new URL(`../src/process/${file}`, import.meta.url).href);
  const script = `const tested = await import(${module}); ${code}`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script], {
    encoding: "utf8",
  });
  return { stdout, stderr };
}

test("V8 is the version that was tuned, and knows every flag", (t) => {
  // The tag is a hash of V8's flags; V8 complains of an unknown one on stderr.
  const code = `const { cachedDataVersionTag } = await import("node:v8");
    const before = cachedDataVersionTag();
    tested.tuneEngine("api");
    process.stdout.write(String(cachedDataVersionTag() !== before));`;
  t.deepEqual(run("tune-engine.ts", code), { stdout: "true", stderr: "" });
});

test("V8 still has the heap spaces by which the growth factors are chosen", (t) => {
  const names = getHeapSpaceStatistics().map((space) => space.space_name);
  t.true(names.includes("new_space") && names.includes("old_space"));
});

test("HeapProfiler.collectGarbage collects", (t) => {
  const code = `const garbage = new WeakRef({});
    await new Promise(setImmediate);
    const alive = setInterval(() => {}, 1000);
    await tested.giveBackMemory();
    clearInterval(alive);
    process.stdout.write(String(garbage.deref()));`;
  t.deepEqual(run("give-back-memory.ts", code), { stdout: "undefined", stderr: "" });
});

test("a heap that nears its limit is reported with the option that raises it", (t) => {
  const module = JSON.stringify(new URL("../src/process/heap-warning.ts", import.meta.url).href);
  const script = `const { warnOfFullHeap } = await import(${module});
    warnOfFullHeap((message) => { console.log(message); process.exit(0); });
    const held = [];
    setInterval(() => held.push(new Array(100_000).fill(0)), 1);`;
  const args = ["--max-old-space-size=64", "--max-semi-space-size=1", "--input-type=module", "-e", script];
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  t.is(status, 0);
  t.regex(stdout, /of its limit of 67 MiB.*NODE_OPTIONS=--max-old-space-size=134/);
});

test("while large caches load, their buffers cause few full collections", (t) => {
  const code = `const { constants, PerformanceObserver } = await import("node:perf_hooks");
    let full = 0;
    new PerformanceObserver((list) => {
      for (const { detail } of list.getEntries())
        if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) full++;
    }).observe({ entryTypes: ["gc"] });
    tested.tuneEngineForLoading();
    const held = [];
    while (held.push(Buffer.allocUnsafeSlow(1 << 20)) < 1200) await new Promise(setImmediate);
    tested.tuneEngine("api");
    console.log(full);`;
  const { stdout, stderr } = run("tune-engine.ts", code);
  t.is(stderr, "");
  t.regex(stdout, /^[1-8]\n$/, "it takes about twenty without the flag");
});

test("a full collection within one turn, as at the end of a start, does not lower the growth factor", (t) => {
  const code = `const { default: v8 } = await import("node:v8");
    const { runInNewContext } = await import("node:vm");
    const setFlags = v8.setFlagsFromString;
    let percent;
    v8.setFlagsFromString = (flags) => {
      percent = /growing-percent=(\\d+)/.exec(flags)?.[1] ?? percent;
      setFlags(flags);
    };
    (await import("node:module")).syncBuiltinESMExports();
    setFlags("--expose-gc");
    const collect = async () => {
      runInNewContext("gc")();
      for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
    };
    tested.tuneEngineForLoading();
    const held = [Buffer.allocUnsafeSlow(100 << 20), new Array(26 << 20).fill(0)];
    await collect();
    tested.tuneEngine("api");
    await collect();
    await collect();
    console.log(percent, held.length);`;
  t.deepEqual(run("tune-engine.ts", code), { stdout: "300 2\n", stderr: "" });
});

test("marking in the background lowers the priority of V8's threads alone, and seeds nothing", (t) => {
  const code = `const { getPriority } = await import("node:os");
    const { readdirSync } = await import("node:fs");
    const { runInNewContext } = await import("node:vm");
    const before = getPriority();
    tested.markInBackground();
    const threads = process.platform === "linux" && before < 19 ? readdirSync("/proc/self/task") : undefined;
    const hasLowered = threads?.some((thread) => getPriority(Number(thread)) > before) ?? true;
    console.log(hasLowered && getPriority() === before, runInNewContext("Math.random()"));`;
  const [first, second] = [1, 2].map(() => run("mark-in-background.ts", code));
  t.is(first!.stderr, "");
  t.regex(first!.stdout, /^true /);
  t.not(first!.stdout, second!.stdout);
});

test("scavenges go on while the heap is marked in the background", (t) => {
  const code = `const { constants, PerformanceObserver } = await import("node:perf_hooks");
    (await import("node:v8")).setFlagsFromString("--semi-space-growth-factor=1 --heap-growing-percent=30");
    tested.markInBackground();
    let [last, hasOverlapped] = [0, false];
    new PerformanceObserver((list) => {
      for (const { detail: { kind } } of list.getEntries()) {
        hasOverlapped ||=
          last === constants.NODE_PERFORMANCE_GC_INCREMENTAL && kind === constants.NODE_PERFORMANCE_GC_MINOR;
        last = kind;
      }
    }).observe({ entryTypes: ["gc"] });
    for (const held = []; held.length < 300 && !hasOverlapped; await new Promise(setImmediate))
      held.push(Array.from({ length: 5_000 }, () => ({ length: new Array(100 + held.length).length })));
    console.log(hasOverlapped);`;
  t.deepEqual(run("mark-in-background.ts", code), { stdout: "true\n", stderr: "" });
});

test("V8 counts a ballast as external memory, and it is not resident", (t) => {
  const code = `const { getHeapStatistics } = await import("node:v8");
    tested.holdBallastOnRequest();
    const rss = process.memoryUsage.rss();
    tested.requestBallast(true);
    const until = Date.now() + 10_000;
    const isHeld = () => getHeapStatistics().external_memory >= 128 << 20;
    while (!isHeld() && Date.now() < until) await new Promise(setImmediate);
    console.log(isHeld(), process.memoryUsage.rss() - rss < 64 << 20);`;
  t.deepEqual(run("heap-ballast.ts", code), { stdout: "true true\n", stderr: "" });
});
