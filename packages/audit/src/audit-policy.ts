/**
 * The audit policy (audit.k8s.io/v1 Policy): what is recorded of a request. The first rule that matches a
 * request wins; if none does, nothing is recorded. Users and groups are the authenticated user's, not the
 * impersonated user's.
 */

import type { AccessAttributes, UserInfo } from "@quorate/auth";
import { urlCovers } from "@quorate/auth";
import { CodedError } from "@quorate/base";
import { checkLeniently, type FieldShape } from "@quorate/config";
import { hasField, isTrueIn, type JsonObject, objectsIn, stringIn, stringsIn } from "@quorate/object";

/** The audit levels; each includes those before it. */
const AUDIT_LEVELS = ["None", "Metadata", "Request", "RequestResponse"] as const;
/** When an event is written. */
const AUDIT_STAGES = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"] as const;
/** One of `AUDIT_LEVELS`. */
export type AuditLevel = (typeof AUDIT_LEVELS)[number];
/** One of `AUDIT_STAGES`. */
export type AuditStage = (typeof AUDIT_STAGES)[number];

/** The level and stages that the policy gives one request. */
export interface AuditRule {
  readonly level: AuditLevel;
  readonly omitStages: readonly string[];
  readonly omitManagedFields: boolean;
}

interface PolicyEntry extends AuditRule {
  readonly users: readonly string[];
  readonly userGroups: readonly string[];
  readonly verbs: readonly string[];
  readonly namespaces: readonly string[];
  readonly nonResourceURLs: readonly string[];
  readonly resources: readonly {
    readonly group: string;
    readonly resources: readonly string[];
    readonly resourceNames: readonly string[];
  }[];
}

const VERSIONS: ReadonlySet<string> = new Set(["audit.k8s.io/v1"]);
const TEXTS = ["text"] as const;
const SHAPE: FieldShape = {
  apiVersion: "text",
  kind: "text",
  metadata: "any",
  omitStages: TEXTS,
  omitManagedFields: "boolean",
  rules: [
    {
      level: "text",
      users: TEXTS,
      userGroups: TEXTS,
      verbs: TEXTS,
      namespaces: TEXTS,
      nonResourceURLs: TEXTS,
      resources: [{ group: "text", resources: TEXTS, resourceNames: TEXTS }],
      omitStages: TEXTS,
      omitManagedFields: "boolean",
    },
  ],
};
const NOTHING: AuditRule = { level: "None", omitStages: [], omitManagedFields: false };

/** Immutable. */
export class AuditPolicy {
  readonly #entries: readonly PolicyEntry[];
  /** Warnings about ignored fields. */
  readonly warnings: readonly string[];

  private constructor(entries: readonly PolicyEntry[], warnings: readonly string[]) {
    this.warnings = warnings;
    this.#entries = entries;
  }

  /** Takes the parsed file; throws CodedError `BAD_AUDIT_POLICY` that names the field and what it may be. */
  static from(value: unknown): AuditPolicy {
    const apiVersion = stringIn(value, "apiVersion");
    if (!VERSIONS.has(apiVersion) || stringIn(value, "kind") !== "Policy") {
      const found = `apiVersion "${apiVersion}", kind "${stringIn(value, "kind")}"`;
      throw invalid(`expected apiVersion audit.k8s.io/v1 and kind Policy, found ${found}`);
    }
    // Safety: if a malformed `users: jane` were ignored, its rule would match everybody.
    const { unknown, wrong } = checkLeniently(value, SHAPE);
    if (wrong.length > 0) throw invalid(wrong.join(", "));
    const rules = objectsIn(value, "rules");
    if (rules.length === 0)
      throw invalid("rules: at least one is needed, as without any nothing is recorded");
    const omitted = stagesIn(value, "omitStages");
    const omitManagedFields = isTrueIn(value, "omitManagedFields");
    return new AuditPolicy(
      rules.map((rule, index) => readEntry(rule, `rules[${index}]`, omitted, omitManagedFields)),
      unknown,
    );
  }

  ruleFor(user: UserInfo | undefined, request: AccessAttributes): AuditRule {
    for (const entry of this.#entries) if (matches(entry, user, request)) return entry;
    return NOTHING;
  }
}

function invalid(what: string): CodedError {
  return new CodedError("BAD_AUDIT_POLICY", what);
}

function stagesIn(value: unknown, path: string): readonly string[] {
  const stages = stringsIn(value, "omitStages");
  const unknown = stages.find((stage) => !(AUDIT_STAGES as readonly string[]).includes(stage));
  if (unknown === undefined) return stages;
  throw invalid(`${path}: "${unknown}" is no stage; there are ${AUDIT_STAGES.join(", ")}`);
}

function readEntry(
  rule: JsonObject,
  path: string,
  omitted: readonly string[],
  omitManagedFields: boolean,
): PolicyEntry {
  const level = stringIn(rule, "level") as AuditLevel;
  if (!AUDIT_LEVELS.includes(level)) {
    throw invalid(`${path}.level: "${level}" is no level; there are ${AUDIT_LEVELS.join(", ")}`);
  }
  const nonResourceURLs = stringsIn(rule, "nonResourceURLs");
  const resources = objectsIn(rule, "resources").map((one) => ({
    group: stringIn(one, "group"),
    resources: stringsIn(one, "resources"),
    resourceNames: stringsIn(one, "resourceNames"),
  }));
  const namespaces = stringsIn(rule, "namespaces");
  if (nonResourceURLs.length > 0 && (resources.length > 0 || namespaces.length > 0)) {
    throw invalid(`${path}: rules cannot apply to both regular resources and non-resource URLs`);
  }
  for (const [index, url] of nonResourceURLs.entries()) {
    const star = url.indexOf("*");
    const isRight = url === "*" || (url.startsWith("/") && (star < 0 || star === url.length - 1));
    if (isRight) continue;
    throw invalid(
      `${path}.nonResourceURLs[${index}]: "${url}" must begin with / and may have a * at its end`,
    );
  }
  for (const [index, { group, resources: names, resourceNames }] of resources.entries()) {
    const at = `${path}.resources[${index}]`;
    if (group.includes("/")) throw invalid(`${at}.group: "${group}" must be a group without a version`);
    if (resourceNames.length > 0 && names.length === 0) {
      throw invalid(`${at}.resourceNames: using resourceNames requires at least one resource`);
    }
  }
  return {
    level,
    omitStages: [...new Set([...omitted, ...stagesIn(rule, `${path}.omitStages`)])],
    omitManagedFields: hasField(rule, "omitManagedFields")
      ? isTrueIn(rule, "omitManagedFields")
      : omitManagedFields,
    users: stringsIn(rule, "users"),
    userGroups: stringsIn(rule, "userGroups"),
    verbs: stringsIn(rule, "verbs"),
    namespaces,
    nonResourceURLs,
    resources,
  };
}

function matches(entry: PolicyEntry, user: UserInfo | undefined, request: AccessAttributes): boolean {
  const { users, userGroups, verbs, namespaces, resources, nonResourceURLs } = entry;
  if (users.length > 0 && (user === undefined || !users.includes(user.name))) return false;
  if (userGroups.length > 0 && !user?.groups.some((group) => userGroups.includes(group))) return false;
  if (verbs.length > 0 && !verbs.includes(request.verb)) return false;
  if (namespaces.length > 0 || resources.length > 0) {
    if (!request.isResource || (namespaces.length > 0 && !namespaces.includes(request.namespace)))
      return false;
    return resources.length === 0 || resources.some((one) => matchesResource(one, request));
  }
  if (nonResourceURLs.length === 0) return true;
  return !request.isResource && nonResourceURLs.some((url) => urlCovers(url, request.path));
}

/**
 * `pods` is the object alone, `pods/log` its log, `pods/*` all its subresources and itself, `*` everything.
 */
function matchesResource(
  { group, resources, resourceNames }: PolicyEntry["resources"][number],
  { group: requestedGroup, resource, subresource, name }: AccessAttributes,
): boolean {
  if (group !== requestedGroup && group !== "*") return false;
  if (resources.length === 0) return true;
  if (resourceNames.length > 0 && !resourceNames.includes(name)) return false;
  const combined = subresource === "" ? resource : `${resource}/${subresource}`;
  return resources.some(
    (one) =>
      one === "*" ||
      one === combined ||
      one === `${resource}/*` ||
      (subresource !== "" && one === `*/${subresource}`),
  );
}
