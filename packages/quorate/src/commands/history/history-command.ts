/** `quorate history deploy/web`: an object's revisions, and who changed what. */

import { CodedError, escapeControlCharacters } from "@quorate/base";
import { type JsonObject, type JsonValue, objectJson } from "@quorate/object";
import { integer } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { type ClusterFlags, clusterOf, withClusterFlags } from "../cluster-flags.ts";
import type { FieldChange, Writer } from "./object-changes.ts";
import type { HistoryEnd, ObjectState } from "./object-history.ts";

interface HistoryFlags extends ClusterFlags {
  readonly namespace?: string;
  readonly limit: number;
  readonly output: OutputForm;
}

/** One step of a history, the newest first. */
interface Step {
  readonly revision: number;
  /** The object was deleted after it. */
  readonly isLast: boolean;
  readonly event: "created" | "changed" | "as it was";
  readonly writers: readonly Writer[];
  readonly changes: readonly FieldChange[];
}

const SHOWN_MAX = 120;
/** As for a deletion, or a write that only removes fields. */
const NO_WRITER = " (managedFields do not record by whom)";

function parse(words: readonly string[]): readonly [resource: string, name: string] {
  const [resource = "", name = ""] = words.length === 1 ? words[0]!.split("/") : words;
  if (resource !== "" && name !== "" && words.length <= 2) return [resource, name];
  throw new CodedError("BAD_FLAGS", "say which object, as in: quorate history deploy/web");
}

async function showHistory(words: readonly string[], flags: HistoryFlags): Promise<void> {
  const [word, name] = parse(words);
  const [{ withClient }, { findResource }, { historyOf }] = await Promise.all([
    import("@quorate/client/find-cluster"),
    import("@quorate/client/find-resource"),
    import("./object-history.ts"),
  ]);
  const cluster = await clusterOf(flags);
  await withClient(cluster, async (client) => {
    const { signal } = new AbortController();
    const { root, plural, isNamespaced } = await findResource(client, word, signal);
    const scope = isNamespaced
      ? `/namespaces/${encodeURIComponent(flags.namespace ?? cluster.namespace)}`
      : "";
    const collection = `${root}${scope}/${plural}`;
    const place = { collection, path: `${collection}/${encodeURIComponent(name)}` };
    const states: ObjectState[] = [];
    const history = historyOf(client, place, flags.limit + 1, signal);
    let next = await history.next();
    for (; !next.done; next = await history.next()) states.push(next.value);
    const steps = await stepsOf(states, next.value);
    const shown = steps.slice(0, flags.limit);
    const text = () => render(shown, next.value as HistoryEnd, states.length > flags.limit);
    await printOutput(shown, flags.output, text, objectJson);
  });
}

async function stepsOf(states: readonly ObjectState[], { isComplete }: HistoryEnd): Promise<Step[]> {
  const { changesOf, writersOf } = await import("./object-changes.ts");
  return states.map(({ revision, object, isLast }, at) => {
    const before: JsonObject | undefined = states[at + 1]?.object;
    const changes = before === undefined ? [] : changesOf(before, object);
    const event: Step["event"] = before !== undefined ? "changed" : isComplete ? "created" : "as it was";
    return { revision, isLast, event, writers: writersOf(before, object), changes };
  });
}

function render(steps: readonly Step[], { isComplete }: HistoryEnd, isCut: boolean): string {
  const lines = steps.flatMap(({ revision, event, writers, changes }) => [
    `revision ${revision}  ${event}${writers.map(textOf).join(",") || NO_WRITER}`,
    ...changes.map(({ path, before, after }) => `    ${path}: ${shown(before)} -> ${shown(after)}`),
  ]);
  if (steps[0]?.isLast) lines.unshift("It is deleted. Its last states:");
  if (isCut) lines.push("... (more with --limit)");
  else if (!isComplete)
    lines.push("What was before is compacted: --etcd-compaction-interval says how long history stays.");
  return `${lines.map((line) => escapeControlCharacters(line)).join("\n")}\n`;
}

function textOf({ manager, operation, subresource, time }: Writer): string {
  const part = subresource === "" ? "" : `, ${subresource}`;
  return ` by ${manager} (${operation}${part})${time === "" ? "" : ` at ${time}`}`;
}

function shown(value: JsonValue | undefined): string {
  if (value === undefined) return "nothing";
  const text = objectJson(value);
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}...` : text;
}

/** The command. */
export function historyCommand(): Command {
  return withClusterFlags(new Command("history"))
    .description("show an object's revisions, and who changed what")
    .argument("[object...]", "deploy/web, or deploy web")
    .option("-n, --namespace <name>", "namespace of the object (default: that of the context)")
    .option("--limit <number>", "number of revisions to show", integer(1, 1000), 10)
    .addOption(outputOption("text"))
    .action(showHistory);
}
