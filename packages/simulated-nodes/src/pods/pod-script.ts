/**
 * The annotations that script a simulated pod. A container name as suffix limits one to that container:
 *
 *   node.quorate/exit-code: "1"          node.quorate/exit-code.web: "1"
 */
import { isTrueIn, type KubernetesObject, objectsIn, parseDuration, stringIn } from "@quorate/object";
import { isSidecar } from "./pod-status.ts";

/** The prefix of these annotations. */
const SCRIPT_PREFIX = "node.quorate/";

/** How one container behaves; times in milliseconds. */
export interface ContainerScript {
  /** Until it starts. */
  readonly startAfterMs: number;
  /** From its start until it is ready; undefined: never. */
  readonly readyAfterMs: number | undefined;
  /** From its start until it ends by itself; undefined: never. */
  readonly runForMs: number | undefined;
  readonly exitCode: number;
  /** From the stop signal until it exits. */
  readonly stopAfterMs: number;
  /** When the stop signal ends it. */
  readonly stopExitCode: number;
  /** The waiting reason if it never starts, such as ImagePullBackOff; "": it starts. */
  readonly waiting: string;
  /** What it writes at its start. */
  readonly log: string;
}

/** The default run time of init containers, and of containers in pods that run to completion. */
const SHORT_RUN_MS = 1_000;
const SIGTERM_EXIT_CODE = 143;

const DURATION = "a duration such as 5s";
const isDuration = (value: string) => !Number.isNaN(parseDuration(value));
/** By name: what a value must be. */
const VALUES: ReadonlyMap<string, readonly [expected: string, isValid: (value: string) => boolean]> = new Map(
  [
    ["start-after", [DURATION, isDuration]],
    ["waiting", ["", () => true]],
    ["ready-after", [`${DURATION}, or never`, (value) => value === "never" || isDuration(value)]],
    ["run-for", [`${DURATION}, or ever`, (value) => value === "ever" || isDuration(value)]],
    ["exit-code", ["a number of up to three digits", (value) => /^\d{1,3}$/.test(value)]],
    ["stop-after", [DURATION, isDuration]],
    ["log", ["", () => true]],
  ],
);

/** A message for each of the pod's `node.quorate/` annotations that has no effect. */
export function scriptMistakes(pod: KubernetesObject, containers: readonly string[]): string[] {
  return Object.entries(pod.metadata.annotations ?? {}).flatMap(([key, value]) => {
    if (!key.startsWith(SCRIPT_PREFIX)) return [];
    const [name = "", ...suffix] = key.slice(SCRIPT_PREFIX.length).split(".");
    const [expected, isValid] = VALUES.get(name) ?? [];
    const ignored = `the annotation ${key} is ignored`;
    if (isValid === undefined) return `${ignored}: the known names are ${[...VALUES.keys()].join(", ")}`;
    if (suffix.length > 0 && !containers.includes(suffix.join("."))) {
      return `${ignored}: the pod's containers are ${containers.join(", ")}`;
    }
    return isValid(value) ? [] : `${ignored}: "${value}" is not ${expected}`;
  });
}

/** An unparsable value counts as absent. */
export function containerScript(pod: KubernetesObject, container: string): ContainerScript {
  const annotations = pod.metadata.annotations ?? {};
  const annotation = (name: string): string | undefined =>
    annotations[`${SCRIPT_PREFIX}${name}.${container}`] ?? annotations[`${SCRIPT_PREFIX}${name}`];
  const time = (name: string): number | undefined => {
    const ms = parseDuration(annotation(name) ?? "") / 1e6;
    return Number.isNaN(ms) ? undefined : ms;
  };
  // A container with stdin runs until an attached client ends it.
  const reads = objectsIn(pod.spec, "containers").some(
    (one) => stringIn(one, "name") === container && isTrueIn(one, "stdin"),
  );
  const isInit = objectsIn(pod.spec, "initContainers").some((one) => stringIn(one, "name") === container);
  const endsByItself = isInit
    ? !isSidecar(pod, container)
    : !reads && (stringIn(pod.spec, "restartPolicy") || "Always") !== "Always";
  return {
    startAfterMs: time("start-after") ?? 0,
    readyAfterMs: annotation("ready-after") === "never" ? undefined : (time("ready-after") ?? 0),
    runForMs:
      annotation("run-for") === "ever"
        ? undefined
        : (time("run-for") ?? (endsByItself ? SHORT_RUN_MS : undefined)),
    exitCode: /^\d{1,3}$/.test(annotation("exit-code") ?? "") ? Number(annotation("exit-code")) : 0,
    stopAfterMs: time("stop-after") ?? 0,
    // A server shuts down cleanly; a task that is interrupted must not count as done.
    stopExitCode: endsByItself ? SIGTERM_EXIT_CODE : 0,
    waiting: annotation("waiting") ?? "",
    log: annotation("log") ?? "",
  };
}
