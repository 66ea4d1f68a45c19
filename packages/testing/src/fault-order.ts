/** Fault injection rules (orders): their fields, validation and request matching. */
import { CodedError } from "@quorate/base";
import { isObject, parseJson } from "@quorate/object";

/** The faults that can be injected. */
export const FAULT_KINDS = [
  "conflict",
  "too-many-requests",
  "unavailable",
  "server-timeout",
  "lost-answer",
  "expired-watch",
  "dropped-watch",
  "delay",
  "stale-read",
  "leader-change",
  "webhook-down",
] as const;
/** One of them. */
export type FaultKind = (typeof FAULT_KINDS)[number];

/** Which requests are hit, and how. */
export interface FaultOrder {
  readonly fault: FaultKind;
  /** Part of the client's User-Agent. */
  readonly userAgent?: string;
  /**
   * `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`, ...; by default all that the fault applies
   * to.
   */
  readonly verbs?: readonly string[];
  /** The plural, with or without group and subresource: `deployments`, `deployments.apps/status`. */
  readonly resource?: string;
  readonly namespace?: string;
  readonly name?: string;
  /** Of `webhook-down`: the name of the webhook; all where absent. */
  readonly webhook?: string;
  /** How many requests; all where absent. */
  readonly times?: number;
  /** The probability, from 0 to 1; 1 by default. */
  readonly chance?: number;
  /** Of a delay, an election, the lag of a watch, and of a watch until it is dropped; 100 where absent. */
  readonly ms?: number;
}

/** Identifies a request in rules and traces. */
export interface RequestName {
  readonly verb: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly userAgent: string;
}

/** Of an order without `ms`. */
export const DEFAULT_MS = 100;

const WRITES = ["create", "update", "patch", "delete", "deletecollection"];
/** The verbs that each fault applies to; a real server never shows it for others. */
const FITTING: Readonly<Record<FaultKind, readonly string[] | undefined>> = {
  conflict: ["update", "patch", "delete"],
  "too-many-requests": undefined,
  unavailable: undefined,
  "server-timeout": undefined,
  "lost-answer": WRITES,
  "expired-watch": ["watch"],
  "dropped-watch": ["watch"],
  delay: undefined,
  "stale-read": ["get", "list", "watch"],
  "leader-change": WRITES,
  "webhook-down": WRITES,
};

const isText = (value: unknown) => typeof value === "string";
const isNumber = (min: number, max: number) => (value: unknown) =>
  typeof value === "number" && value >= min && value <= max;
const isCount = (value: unknown) => isNumber(1, Infinity)(value) && value === Math.floor(value as number);

type Check = readonly [holds: (value: unknown) => boolean, what: string];
const TEXT: Check = [isText, "must be a string"];
const CHECKS: Readonly<Record<keyof FaultOrder, Check>> = {
  fault: [(value) => FAULT_KINDS.includes(value as never), `must be one of ${FAULT_KINDS.join(", ")}`],
  userAgent: TEXT,
  verbs: [(value) => Array.isArray(value) && value.every(isText), "must be a list of verbs"],
  resource: TEXT,
  namespace: TEXT,
  name: TEXT,
  webhook: TEXT,
  times: [isCount, "must be a whole number of at least 1"],
  chance: [isNumber(0, 1), "must be a number from 0 to 1"],
  ms: [isNumber(0, 2 ** 31), "must be a number of at least 0"],
};

function fail(what: string): never {
  throw new CodedError("BAD_FAULT", what);
}

/** Throws BAD_FAULT that names the field. */
export function checkFaultOrder(order: unknown): asserts order is FaultOrder {
  if (!isObject(order) || order["fault"] === undefined) fail(`fault ${CHECKS.fault[1]}`);
  for (const [field, value] of Object.entries(order)) {
    const check = Object.hasOwn(CHECKS, field) ? CHECKS[field as keyof FaultOrder] : undefined;
    if (!check) fail(`${field}: there is no such field; there are ${Object.keys(CHECKS).join(", ")}`);
    if (value !== undefined && !check[0](value)) fail(`${field} ${check[1]}`);
  }
  const { fault, verbs, webhook } = order as unknown as FaultOrder;
  const fitting = FITTING[fault] ?? ["get", "list", "watch", ...WRITES];
  const wrong = verbs?.find((verb) => !fitting.includes(verb));
  if (wrong !== undefined) fail(`a ${wrong} never meets "${fault}": it is for ${fitting.join(", ")}`);
  if (webhook !== undefined && fault !== "webhook-down") fail('webhook goes with "webhook-down" only');
}

/** Parses a rule that another process has sent. Throws like `checkFaultOrder`. */
export function readFaultOrder(text: string): FaultOrder {
  let order: unknown;
  try {
    order = parseJson(text);
  } catch {
    fail('not JSON: send an order as {"fault": "conflict", "times": 1}');
  }
  checkFaultOrder(order);
  return order;
}

/** The parts of `widgets.example.com/status`; "" for those that are left out. */
export function parseResourceName(text: string): { plural: string; group: string; subresource: string } {
  const [, plural = "", group = "", subresource = ""] = /^([^./]*)\.?([^/]*)\/?(.*)$/.exec(text) ?? [];
  return { plural, group, subresource };
}

/** A request as rules see it. */
export interface MatchedRequest {
  readonly request: RequestName;
  readonly group?: string;
  readonly subresource?: string;
  /** The webhook that it is about to call. */
  readonly webhook?: string;
}

function isResourceOf(text: string, matched: MatchedRequest): boolean {
  const { plural, group, subresource } = parseResourceName(text);
  return (
    plural === matched.request.resource &&
    (group === "" || group === matched.group) &&
    (subresource === "" || subresource === matched.subresource)
  );
}

/** Whether a rule matches a request. */
export function isFor(order: FaultOrder, matched: MatchedRequest): boolean {
  const { request, webhook } = matched;
  const verbs = order.verbs ?? FITTING[order.fault];
  return (
    (verbs === undefined || verbs.includes(request.verb)) &&
    (order.resource === undefined || isResourceOf(order.resource, matched)) &&
    (order.namespace === undefined || order.namespace === request.namespace) &&
    (order.name === undefined || order.name === request.name) &&
    (order.webhook === undefined || order.webhook === webhook) &&
    (order.userAgent === undefined || request.userAgent.includes(order.userAgent))
  );
}
