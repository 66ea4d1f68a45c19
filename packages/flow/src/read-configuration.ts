/**
 * Parses stored FlowSchema and PriorityLevelConfiguration objects, which are validated and defaulted. An
 * object that is inconsistent nevertheless is skipped, as in kube-apiserver.
 */
import type {
  Distinguisher,
  FlowRule,
  FlowSchema,
  FlowSubject,
  PathRule,
  PriorityLevel,
  ResourceRule,
} from "./configuration.ts";
import { EXEMPT } from "./configuration.ts";
import { ENTROPY_BITS_MAX, entropyBits } from "./shuffle-shard.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The fields of an API object that are read here. */
export interface ConfigurationObject {
  readonly metadata: { readonly name?: string; readonly uid?: string };
  readonly spec?: Fields;
}

const DISTINGUISHERS: ReadonlySet<unknown> = new Set(["ByUser", "ByNamespace"]);
const DEFAULT_PRECEDENCE = 1_000;
const DEFAULT_SHARES = 30;
const DEFAULT_QUEUES = 64;
const DEFAULT_HAND = 8;
const DEFAULT_LENGTH = 50;

function fieldsIn(from: Fields | undefined, key: string): Fields | undefined {
  const value = from?.[key];
  return typeof value === "object" && value !== null ? (value as Fields) : undefined;
}

function listIn(from: Fields | undefined, key: string): readonly Fields[] {
  const value = from?.[key];
  return Array.isArray(value) ? value : [];
}

function textsIn(from: Fields, key: string): readonly string[] {
  const value = from[key];
  return Array.isArray(value) ? value.map(String) : [];
}

function textIn(from: Fields | undefined, key: string): string {
  const value = from?.[key];
  return typeof value === "string" ? value : "";
}

function numberIn(from: Fields | undefined, key: string): number | undefined {
  const value = from?.[key];
  return typeof value === "number" ? value : undefined;
}

function subjectOf(subject: Fields): FlowSubject[] {
  const kind = textIn(subject, "kind");
  if (kind === "User" || kind === "Group") {
    const named = fieldsIn(subject, kind.toLowerCase());
    return named ? [{ kind, name: textIn(named, "name") }] : [];
  }
  const account = fieldsIn(subject, "serviceAccount");
  if (kind !== "ServiceAccount" || !account) return [];
  return [{ kind, namespace: textIn(account, "namespace"), name: textIn(account, "name") }];
}

function resourceRuleOf(rule: Fields): ResourceRule {
  return {
    verbs: textsIn(rule, "verbs"),
    apiGroups: textsIn(rule, "apiGroups"),
    resources: textsIn(rule, "resources"),
    clusterScope: rule["clusterScope"] === true,
    namespaces: textsIn(rule, "namespaces"),
  };
}

function pathRuleOf(rule: Fields): PathRule {
  return { verbs: textsIn(rule, "verbs"), paths: textsIn(rule, "nonResourceURLs") };
}

function ruleOf(rule: Fields): FlowRule {
  return {
    subjects: listIn(rule, "subjects").flatMap(subjectOf),
    resourceRules: listIn(rule, "resourceRules").map(resourceRuleOf),
    pathRules: listIn(rule, "nonResourceRules").map(pathRuleOf),
  };
}

/** A FlowSchema as it is stored. */
export function readFlowSchema({ metadata, spec }: ConfigurationObject): FlowSchema {
  const method = textIn(fieldsIn(spec, "distinguisherMethod"), "type");
  return {
    name: metadata.name ?? "",
    uid: metadata.uid ?? "",
    precedence: numberIn(spec, "matchingPrecedence") || DEFAULT_PRECEDENCE,
    level: textIn(fieldsIn(spec, "priorityLevelConfiguration"), "name"),
    distinguisher: DISTINGUISHERS.has(method) ? (method as Distinguisher) : "",
    rules: listIn(spec, "rules").map(ruleOf),
  };
}

/** Parses a stored PriorityLevelConfiguration; undefined if it is unusable. */
export function readPriorityLevel({ metadata, spec }: ConfigurationObject): PriorityLevel | undefined {
  const { name = "", uid = "" } = metadata;
  const isExempt = textIn(spec, "type") === "Exempt";
  const limits = fieldsIn(spec, isExempt ? "exempt" : "limited");
  if (isExempt !== (name === EXEMPT) || (!isExempt && !limits)) return undefined;
  const response = fieldsIn(limits, "limitResponse");
  const queuing = fieldsIn(response, "queuing");
  const isQueuing = textIn(response, "type") === "Queue";
  const queues = numberIn(queuing, "queues") || DEFAULT_QUEUES;
  const handSize = numberIn(queuing, "handSize") || DEFAULT_HAND;
  const queueLengthMax = numberIn(queuing, "queueLengthLimit") || DEFAULT_LENGTH;
  if (isQueuing && (handSize > queues || entropyBits(queues, handSize) > ENTROPY_BITS_MAX)) return undefined;
  return {
    name,
    uid,
    isExempt,
    shares: numberIn(limits, "nominalConcurrencyShares") ?? (isExempt ? 0 : DEFAULT_SHARES),
    lendablePercent: numberIn(limits, "lendablePercent") ?? 0,
    borrowingPercentMax: isExempt ? undefined : numberIn(limits, "borrowingLimitPercent"),
    queuing: isQueuing ? { queues, handSize, queueLengthMax } : undefined,
  };
}
