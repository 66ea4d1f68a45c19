/** The thread of `yaml-thread.ts`: turns YAML into JSON and JSON into YAML, one job after the other. */
import { parentPort } from "node:worker_threads";
import { objectJson, parseJson, StatusError } from "@quorate/object";
import { parseYaml } from "./parse-yaml.ts";
import { yamlText } from "./yaml-text.ts";

/** A job for the thread. */
export interface YamlJob {
  readonly from: "yaml" | "json";
  readonly text: string;
}

/** The text in the other format with `ParsedYaml.repeated`, or the message of the 400 that it gets. */
export type YamlResult = { readonly text: string; readonly repeated?: string } | { readonly refusal: string };

function run({ from, text }: YamlJob): YamlResult {
  if (from === "json") return { text: yamlText(parseJson(text)) };
  try {
    const { value, repeated } = parseYaml(text);
    return { text: objectJson(value), repeated };
  } catch (error) {
    if (error instanceof StatusError) return { refusal: error.message };
    throw error;
  }
}

parentPort?.on("message", (job: YamlJob) => parentPort?.postMessage(run(job)));
