/** Generates cases for every built-in resource that can be created, from the kind tables. */
import { apiVersionOf, hasProtobuf, type ResourceTable } from "@quorate/schema";
import type { Draw } from "../cases.ts";
import { type Changes, changed } from "../changes.ts";
import type { Fields } from "../exact-json.ts";
import { SCHEMA, type Script } from "../script.ts";
import type { CaseOptions, Subject } from "../subject.ts";
import { Dice } from "./dice.ts";
import { mutation, weightOfKind } from "./mutation.ts";

/** A valid object without kind and apiVersion, by kind or `<apiVersion> <kind>`. `{ns}` is the namespace. */
export type ValidObjects = Readonly<Record<string, Fields>>;

const CASES_PER_WEIGHT = 2.2;
/** kube-apiserver's own controllers write the status of these, at any moment. */
const CONTROLLED = new Set(["APIService", "FlowSchema", "CustomResourceDefinition"]);
/** Random values in these would change how the server works, so they are never really written. */
const DRY_RUN_ONLY = /Admission|Webhook|APIService|FlowSchema|PriorityLevel|CustomResourceDef|Namespace/;
/** These list the caller's identity or rules, which are in no order. */
const ABOUT_CALLER = new Set(["SelfSubjectRulesReview"]);

function subjectOf(script: Script, objects: ValidObjects, resource: ResourceTable): Subject {
  const { kind } = resource;
  const apiVersion = apiVersionOf(resource.group, resource.version);
  const valid = objects[`${apiVersion} ${kind}`] ?? objects[kind];
  if (!valid) throw new Error(`cases/generated/valid-objects.ts has no ${apiVersion} ${kind}`);
  const fields = JSON.parse(JSON.stringify(valid).replaceAll("{ns}", script.namespace)) as Fields;
  const subject = script.kind({ apiVersion, kind, ...fields });
  if (ABOUT_CALLER.has(kind))
    return subject.with({ "metadata.name": undefined }).using({ without: ["status"] });
  if (kind.endsWith("Review")) return subject.with({ "metadata.name": undefined });
  return CONTROLLED.has(kind) ? subject.using({ without: ["conditions", "managedFields"] }) : subject;
}

/** The changed top-level fields in full, as a merge patch: what is removed becomes null. */
function patchOf(before: unknown, after: unknown): unknown {
  const isObject = (value: unknown) => typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isObject(before) || !isObject(after)) return after ?? null;
  const [old, next] = [before as Fields, after as Fields];
  const keys = Object.keys({ ...old, ...next }).filter((key) => old[key] !== next[key]);
  return Object.fromEntries(keys.map((key) => [key, patchOf(old[key], next[key])]));
}

function writeKind(subject: Subject, resource: ResourceTable, dice: Dice, count: number): void {
  const type = SCHEMA.typeOf(resource);
  const { base } = subject;
  const repeat = (
    share: number,
    isStatus: boolean,
    write: (changes: Changes, options: CaseOptions) => void,
  ) => {
    for (let done = 0; done < count * share; done++) {
      const protobuf = (hasProtobuf(SCHEMA, resource) && dice.chance(0.2)) || undefined;
      const next = () => mutation(dice, type, base, { isStatus, isTyped: protobuf === true });
      const [first, second] = [next(), next()];
      const [one = "", other = ""] = [first, second].map(
        (changes) => Object.keys(changes)[0]!.split("[")[0]!,
      );
      const isApart = !one.startsWith(other) && !other.startsWith(one);
      write(isApart && dice.chance(0.25) ? { ...first, ...second } : first, { protobuf });
    }
  };
  subject.create("valid");
  repeat(0.4, false, (changes, options) => subject.create("", changes, options));
  if (!resource.verbs.includes("update")) return;
  repeat(0.25, false, (changes, options) => subject.update("", changes, options));
  repeat(0.15, false, (changes, options) => {
    const next = changed(base, changes);
    const how = dice.pick(["patch", "merge", "apply"] as const);
    const title = Object.keys(changes).join();
    if (how === "apply") subject.apply(title, { "": next }, { ...options, force: dice.chance(0.8) });
    else subject[how](title, patchOf(base, next), options);
  });
  const hasStatus = resource.hasStatus && !CONTROLLED.has(resource.kind) && hasStatusFields(resource);
  if (hasStatus) repeat(0.2, true, (changes, options) => subject.status("", changes, options));
  if (DRY_RUN_ONLY.test(resource.kind)) subject.table("valid", {}, { only: ["columnDefinitions[*].name"] });
  else {
    const live = subject.live();
    const next = (isStatus: boolean) => mutation(dice, type, base, { isStatus, isTyped: true });
    for (let round = 0; round < count / 20; round++) {
      live.update("", next(false));
      if (hasStatus) live.status("", next(true));
      live.table(`${resource.kind} after round ${round}`);
    }
  }
  subject.remove();
}

function hasStatusFields(resource: ResourceTable): boolean {
  const ref = SCHEMA.typeOf(resource).byName.get("status")?.value.ref;
  return ref !== undefined && SCHEMA.resolve(ref).fields.length > 0;
}

/** `shareOf` scales the number of a resource's cases; 0 leaves it out. */
export function writeBuiltinCases(
  script: Script,
  objects: ValidObjects,
  { seed, scale }: Draw,
  shareOf: (resource: ResourceTable) => number,
): void {
  for (const resource of SCHEMA.resources()) {
    if (!resource.verbs.includes("create") || shareOf(resource) === 0) continue;
    const name = `${resource.kind} ${resource.version}`;
    const count = CASES_PER_WEIGHT * scale * shareOf(resource) * weightOfKind(SCHEMA.typeOf(resource));
    const dice = new Dice(seed, `${script.namespace} ${resource.group} ${name}`);
    script.section(name, () => writeKind(subjectOf(script, objects, resource), resource, dice, count));
  }
}
