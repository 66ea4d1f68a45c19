/** Resources as configuration files name them: `secrets`, `deployments.apps`, `*.`, `*.apps`, `*.*`. */

/** A resource of a group; `*` stands for all. */
export interface GroupResource {
  readonly group: string;
  readonly resource: string;
}

/** Stands for all groups, or all resources of one. */
export const ANY = "*";

/** What a name means; without a dot it is of the core group. */
export function parseGroupResource(name: string): GroupResource {
  const dot = name.indexOf(".");
  if (dot < 0) return { group: "", resource: name };
  return { group: name.slice(dot + 1), resource: name.slice(0, dot) };
}

/** The name again, as metrics and messages have it. */
export function groupResourceText({ group, resource }: GroupResource): string {
  if (group === "") return resource === ANY ? "*." : resource;
  return `${resource}.${group}`;
}
