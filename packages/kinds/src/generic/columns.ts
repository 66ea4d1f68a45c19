/**
 * Building blocks of printer columns: a printer returns the cells of one object in column order. The
 * placeholders for absent values are kube-apiserver's: `<none>`, `<unset>`, `<unknown>`.
 */
import { ageOf, type KubernetesObject, ZERO_TIME } from "@quorate/object";
import type { PodSpec } from "@quorate/schema/api/core/v1";

/** The cells of one object; `nowMs` (since the epoch) is what ages are counted to. */
export type CellPrinter<T = KubernetesObject> = (object: T, nowMs: number) => unknown[];

/** What `nameOf` and `ageCell` read: the start of a kind's printed fields. */
export const NAME_AND_AGE = {
  kind: true,
  apiVersion: true,
  metadata: { name: true, creationTimestamp: true },
} as const;

export function nameOf(object: KubernetesObject): string {
  return object.metadata.name ?? "";
}

/** The time since the object was created. */
export function ageCell(object: KubernetesObject, nowMs: number): string {
  return ageOf(object.metadata.creationTimestamp, nowMs);
}

/** `key=value,…` sorted as whole pairs, `<none>` where there are none. */
export function formatLabels(labels: Readonly<Record<string, string>>): string {
  const keys = Object.keys(labels);
  if (keys.length === 0) return "<none>";
  return keys
    .map((key) => `${key}=${labels[key]}`)
    .sort()
    .join(",");
}

/** `a,b,c + 4 more...`; what is beyond `max` is only counted. */
export function listWithMore(
  items: readonly string[],
  max: number,
  empty: string,
  count = items.length,
): string {
  if (items.length === 0) return empty;
  const text = items.slice(0, max).join(",");
  return count > max ? `${text} + ${count - max} more...` : text;
}

/** The names and the images of containers, each joined by commas. */
export function containerCells(spec: PodSpec | undefined): [string, string] {
  const containers = spec?.containers ?? [];
  return [containers.map(({ name }) => name).join(","), containers.map(({ image = "" }) => image).join(",")];
}

/** Whether the first condition of a type has the status True. */
export function hasTrueCondition(
  object: { status?: { conditions?: readonly { type: string; status: string }[] | null } },
  type: string,
): boolean {
  return object.status?.conditions?.find((condition) => condition.type === type)?.status === "True";
}

/** The cells of a kind that shows its name and age only, in the order of its columns. */
export const nameAndAgeCells: CellPrinter = (object, nowMs) => [nameOf(object), ageCell(object, nowMs)];

/** Compat: a bookmark has no creation time, and shows Go's zero time. */
export function createdAtCell({ metadata }: KubernetesObject): string {
  return metadata.creationTimestamp ?? ZERO_TIME;
}

/** Name and Created At: what a kind without columns of its own shows. */
export const defaultCells: CellPrinter = (object) => [nameOf(object), createdAtCell(object)];
