/** The completion indexes of an Indexed Job. Pure. */
import { type KubernetesObject, objectIn, objectsIn, stringIn, stringMapIn } from "@quorate/object";
import { podOf } from "./pods-of-template.ts";

const INDEX = "batch.kubernetes.io/job-completion-index";
const VARIABLE = {
  name: "JOB_COMPLETION_INDEX",
  valueFrom: { fieldRef: { fieldPath: `metadata.labels['${INDEX}']` } },
};

/** The index that a pod works on. */
export function indexOf({ metadata }: KubernetesObject): number {
  return Number(metadata.annotations?.[INDEX]);
}

/** In ascending order; the Job's status has those whose pods were deleted since. */
export function completedIndexes(job: KubernetesObject, succeeded: readonly KubernetesObject[]): number[] {
  const indexes = new Set(succeeded.map(indexOf).filter(Number.isInteger));
  for (const [, first, last = first] of stringIn(job.status, "completedIndexes").matchAll(/(\d+)-?(\d+)?/g)) {
    for (let index = Number(first); index <= Number(last); index++) indexes.add(index);
  }
  return [...indexes].sort((a, b) => a - b);
}

/** Ascending indexes as in `status.completedIndexes`: `0-2,4`. */
export function formatIndexes(indexes: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const index of indexes) {
    const range = ranges.at(-1);
    if (range?.[1] === index - 1) range[1] = index;
    else ranges.push([index, index]);
  }
  return ranges.map(([first, last]) => [...new Set([first, last])].join(last > first + 1 ? "-" : ",")).join();
}

/** The lowest `count` indexes that are not taken. */
export function freeIndexes(taken: ReadonlySet<number>, count: number): number[] {
  const free: number[] = [];
  for (let index = 0; free.length < count; index++) if (!taken.has(index)) free.push(index);
  return free;
}

/** A pod with its index in name, host name, label, annotation and environment. */
export function indexedPod(job: KubernetesObject, index: number): KubernetesObject {
  const template = objectIn(job.spec, "template");
  const metadata = objectIn(template, "metadata");
  const hostname = `${job.metadata.name}-${index}`;
  const pod = podOf(job, template, {
    generateName: `${hostname}-`,
    annotations: { ...stringMapIn(metadata, "annotations"), [INDEX]: String(index) },
    labels: { ...stringMapIn(metadata, "labels"), [INDEX]: String(index) },
  });
  const withVariable = (list: string) =>
    objectsIn(pod.spec, list).map((container) => {
      const env = objectsIn(container, "env");
      return env.some(({ name }) => name === VARIABLE.name)
        ? container
        : { ...container, env: [...env, VARIABLE] };
    });
  const [containers, initContainers] = [withVariable("containers"), withVariable("initContainers")];
  return { ...pod, spec: { ...pod.spec, hostname, containers, initContainers } };
}
