/** Finds the command lines of kube-apiserver and etcd in manifests, systemd units and scripts. */
import { posix } from "node:path";
import { CodedError } from "@quorate/base";
import { readTextFile } from "@quorate/host/read-text-file";
import { yamlContents } from "@quorate/host/read-yaml-file";
import { isObject, type JsonObject, type JsonValue } from "@quorate/object";

/** How one of the two programs is started. */
export interface CommandLine {
  readonly program: "kube-apiserver" | "etcd";
  /** The file that it is from. */
  readonly source: string;
  /** With the paths of `hostPath` volumes as the host sees them. */
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

const PROGRAM = /(?:^|\/|^ExecStart=)(kube-apiserver|etcd)$/;
const SHELL_WORD = /#.*|(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\])+|\n/g;
const QUOTED = /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g;

/** Whether a word is the name or path of one of the programs. */
export function isProgram(word: string | undefined): boolean {
  return PROGRAM.test(word ?? "");
}

/** Words that begin with a flag are kube-apiserver's. Undefined if they start neither program. */
export function findCommandLine(words: readonly string[], source: string): CommandLine | undefined {
  const isCall = (word: string, at: number) =>
    isProgram(word) && !word.startsWith("-") && (words[at + 1]?.startsWith("-") ?? words.length === 1);
  const at = words.findIndex(isCall);
  if (words[0]?.startsWith("-")) return { program: "kube-apiserver", source, args: words, environment: {} };
  if (at < 0) return undefined;
  const program = PROGRAM.exec(words[at]!)![1] as CommandLine["program"];
  return { program, source, args: words.slice(at + 1), environment: {} };
}

/** Throws BAD_FLAGS if the file can't be read, or starts neither program. */
export async function readCommandLines(file: string): Promise<CommandLine[]> {
  const fail = (why: string): never => {
    throw new CodedError("BAD_FLAGS", `${file} ${why}`);
  };
  const text = await readTextFile("the file", file);
  const found = /^\s*\{|^kind:/m.test(text)
    ? (await yamlContents(text, (why) => fail(`is no YAML: ${why}`)))
        .flatMap((document) => podSpecsIn(document as JsonValue))
        .flatMap((pod) => objectsIn(pod.containers).flatMap((container) => ofContainer(container, pod, file)))
    : ofScript(text, file);
  if (found.length > 0) return found;
  return fail("starts neither kube-apiserver nor etcd: give a manifest of one, or its command line");
}

function ofScript(text: string, source: string): CommandLine[] {
  const lines: string[][] = [[]];
  for (const word of text.replace(/\r\n?/g, "\n").replaceAll("\\\n", " ").match(SHELL_WORD) ?? []) {
    if (word === "\n") lines.push([]);
    else if (!word.startsWith("#")) lines.at(-1)!.push(word.replace(QUOTED, unquoted));
  }
  // Flags may be listed one a line, without backslashes.
  const commands: string[][] = [];
  for (const line of lines.filter((words) => words.length > 0)) {
    if (line[0]!.startsWith("-") && commands.length > 0) commands.at(-1)!.push(...line);
    else commands.push(line);
  }
  return commands.flatMap((words) => findCommandLine(words, source) ?? []);
}

function unquoted(_match: string, double?: string, single?: string, escaped?: string): string {
  return double?.replace(/\\(["\\$`])/g, "$1") ?? single ?? escaped!;
}

function objectsIn(list: JsonValue | undefined): JsonObject[] {
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** Of a Pod, a workload's template, or a list of them. */
function podSpecsIn(value: JsonValue | undefined): JsonObject[] {
  if (!isObject(value)) return [];
  if (value.containers) return [value];
  return [value.spec, value.template, ...objectsIn(value.items)].flatMap(podSpecsIn);
}

function ofContainer(container: JsonObject, pod: JsonObject, source: string): CommandLine[] {
  const variables = objectsIn(container.env).filter(({ value }) => value !== undefined);
  const environment = Object.fromEntries(variables.map(({ name, value }) => [String(name), String(value)]));
  const expand = (reference: string, name: string) =>
    Object.hasOwn(environment, name) ? environment[name]! : reference;
  const words = [container.command ?? container.name, container.args ?? []]
    .flat()
    .map((word) => String(word).replace(/\$\(([\w.-]+)\)/g, expand));
  const isScript = /(^|\/)(ba)?sh$/.test(words[0] ?? "");
  const found = isScript ? ofScript(words.at(-1)!, source) : [findCommandLine(words, source) ?? []].flat();
  const toHost = hostPathsOf(container, pod);
  return found.map((line) => ({ ...line, environment, args: line.args.map(toHost) }));
}

/** Rewrites the paths in an argument. */
function hostPathsOf(container: JsonObject, pod: JsonObject): (argument: string) => string {
  const mounts = objectsIn(container.volumeMounts)
    .flatMap(({ name, mountPath, subPath = "" }) => {
      const hostPath = objectsIn(pod.volumes).find((volume) => volume.name === name)?.hostPath;
      if (!isObject(hostPath)) return [];
      const inside = String(mountPath).replace(/\/+$/, "");
      return [{ inside, outside: posix.join(String(hostPath.path), String(subPath)) }];
    })
    .sort((one, other) => other.inside.length - one.inside.length);
  return (argument) =>
    argument.replace(/(?<=^|[=,])\/[^,:]*/g, (path) => {
      const mount = mounts.find(({ inside }) => `${path}/`.startsWith(`${inside}/`));
      return mount ? posix.join(mount.outside, path.slice(mount.inside.length)) : path;
    });
}
