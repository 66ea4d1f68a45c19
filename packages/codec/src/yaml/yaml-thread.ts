/**
 * Large YAML is read and written in a worker thread: the library needs more than a second for 3 MiB and
 * can't be interrupted. The thread starts with the first job and ends when there has been none for a while.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { badRequest } from "@quorate/object";
import type { YamlJob, YamlResult } from "./yaml-worker.ts";

/** From this size on YAML is worth the thread. */
export const LARGE_YAML_BYTES = 64 * 1024;
const IDLE_MS = 10_000;

/** A YAML document as JSON text. */
export interface ConvertedYaml {
  readonly text: string;
  /** See `ParsedYaml`. */
  readonly repeated?: string;
}

let worker: Worker | undefined;
let idleTimer: NodeJS.Timeout | undefined;
/** One job at a time: one that ends the thread fails alone. */
let queue: Promise<unknown> = Promise.resolve();

function startWorker(): Worker {
  const started = new Worker(new URL("./yaml-worker.ts", import.meta.url), { name: "yaml", execArgv: [] });
  return started.on("error", () => stopWorker(started));
}

function stopWorker(stopped: Worker): void {
  if (worker === stopped) worker = undefined;
  void stopped.terminate();
}

async function runNow(job: YamlJob): Promise<ConvertedYaml> {
  clearTimeout(idleTimer);
  worker ??= startWorker();
  const running = worker;
  running.ref();
  running.postMessage(job);
  const [result] = (await once(running, "message")) as [YamlResult];
  running.unref();
  idleTimer = setTimeout(stopWorker, IDLE_MS, running).unref();
  if ("refusal" in result) throw badRequest(result.refusal);
  return result;
}

function run(job: YamlJob): Promise<ConvertedYaml> {
  const result = queue.then(() => runNow(job));
  // Neither a failure nor a large text stays in the queue.
  queue = result.then(nothing, nothing);
  return result;
}

function nothing(): void {}

/** As `parseYaml`, and rejects with the same 400. */
export function yamlToJson(text: string): Promise<ConvertedYaml> {
  return run({ from: "yaml", text });
}

/** As `yamlText` of the value that the JSON stands for. */
export async function jsonToYaml(text: string): Promise<string> {
  return (await run({ from: "json", text })).text;
}
