/**
 * Validation of the status of Evictions. Responders take turns by priority: one is Active, those before it
 * are in a final state, those after it Inactive. The specs are validated by tags alone.
 */
import { type FieldError, goQuote, parseTime } from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  Eviction,
  EvictionStatus,
  ResponderStatus,
  TargetResponder,
} from "@quorate/schema/api/lifecycle/v1alpha1";
import { validateConditions } from "../generic/validation.ts";
import { CLOCK_SKEW_MS, validateResponderStatus } from "./responder-status.ts";

/** The states in which a responder has had its turn. */
export const FINAL_STATES: readonly string[] = ["Canceled", "Completed", "Interrupted"];
/** A pod's ten and the built-in one. */
const RESPONDERS_MAX = 11;
const BUILT_IN_RESPONDER = "imperative-eviction.k8s.io/evictor";
const BUILT_IN_PRIORITY = 100;
const PRIORITY_MIN = 1000;
const HEARTBEAT_DEADLINE_MS = 20 * 60_000;

interface Update {
  readonly status: EvictionStatus;
  readonly old: EvictionStatus;
  /** The target is evicted, or the eviction has failed. */
  readonly isFinished: boolean;
  readonly nowMs: number;
  readonly errors: FieldErrors;
}

/** Validates a write of the status. */
export function validateEvictionStatus(
  { status }: Eviction,
  { status: old }: Eviction,
  context: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  validateConditions(status, "status", errors);
  const find = (type: string) => status.conditions?.find((condition) => condition.type === type);
  const ends = ["TargetEvicted", "Failed"];
  let isFinished = ends.some((type) => find(type)?.status === "True");
  for (const { type, status: was, reason } of old.conditions ?? []) {
    if (was !== "True" || !ends.includes(type)) continue;
    const condition = find(type);
    if (condition && condition.status !== "False" && condition.reason === reason) continue;
    errors.invalid(
      "status.conditions",
      status.conditions ?? null,
      `${type} condition status cannot be reverted`,
    );
    isFinished = true;
  }
  const update = { status, old, isFinished, nowMs: parseTime(context.now), errors };
  validateTargetResponders(update);
  validateResponders(update);
  return errors.list;
}

function byName<T extends { name: string }>(items: readonly T[] = []): Map<string, T> {
  return new Map(items.map((item) => [item.name, item]));
}

/** Tags report a list that is too long or has a name twice. */
function isWellFormed(items: readonly { name: string }[]): boolean {
  return items.length <= RESPONDERS_MAX && byName(items).size === items.length;
}

/** By falling priority, then by domain from its last label on, then by the rest of the name. */
function inTurn(responders: readonly TargetResponder[]): TargetResponder[] {
  const keyOf = ({ name }: TargetResponder) => {
    const [domain = "", ...rest] = name.split("/");
    return `${domain.split(".").reverse().join("\x01")}\x00${rest.join("/")}`;
  };
  const rankOf = ({ priority }: TargetResponder) => priority ?? Number.MIN_SAFE_INTEGER;
  return responders.toSorted((a, b) => rankOf(b) - rankOf(a) || (keyOf(a) < keyOf(b) ? -1 : 1));
}

function validateTargetResponders(update: Update): void {
  const { status, old, errors } = update;
  const field = "status.targetResponders";
  const { targetResponders: targets = [] } = status;
  const { targetResponders: oldTargets = [] } = old;
  const names = byName(targets);
  if (oldTargets.length > 0 && targets.length !== oldTargets.length) {
    errors.invalid(field, status.targetResponders ?? null, "must preserve the same length and the same keys");
  } else if (oldTargets.some(({ name }) => !names.has(name))) {
    errors.invalid(field, targets, "must preserve the same keys");
  } else if (isWellFormed(targets)) {
    const [after, before] = [inTurn(targets), inTurn(oldTargets)];
    const reports = byName(status.responders);
    after.forEach((target, turn) => {
      const at = `${field}[${targets.indexOf(target)}]`;
      const report = reports.get(target.name);
      if (report === undefined) {
        errors.invalid(at, target, `${goQuote(target.name)} has to be tracked in status.responders first`);
        return;
      }
      validatePriority(target, `${at}.priority`, errors);
      const [states, reason] = allowedStates(turn, after, before, update.isFinished);
      if (states.includes(target.state)) validateEndOfTurn(target, report, `${at}.state`, update);
      else
        errors.invalid(
          `${at}.state`,
          target.state,
          `must be one of: ${states.join(", ")}, because ${reason}`,
        );
    });
  }
}

function validatePriority({ name, priority }: TargetResponder, field: string, errors: FieldErrors): void {
  if (priority === null || priority < 0) return;
  if (name === BUILT_IN_RESPONDER) {
    if (priority === BUILT_IN_PRIORITY) return;
    errors.invalid(field, priority, `core k8s responder is expected to have priority: ${BUILT_IN_PRIORITY}`);
  } else if (priority < PRIORITY_MIN) {
    errors.invalid(field, priority, "priorities 0-999 are reserved for responders with *.k8s.io suffix");
  }
}

/** The states that the responder at `turn` may have, and why. */
function allowedStates(
  turn: number,
  after: readonly TargetResponder[],
  before: readonly TargetResponder[],
  isFinished: boolean,
): [states: readonly string[], reason: string] {
  const active = before.findIndex(({ state }) => state === "Active");
  const hasYielded = active >= 0 && after[active]!.state !== "Active";
  const last = before.at(-1);
  const isOver = last && active < 0 && (isFinished || FINAL_STATES.includes(last.state));
  const finished = "the eviction request has finished processing";
  if (turn < active || isOver) return [[before[turn]!.state], "final state is immutable"];
  if (turn === active) {
    if (hasYielded) return [FINAL_STATES, "this responder must reach a final state"];
    return isFinished ? [FINAL_STATES, finished] : [["Active"], "the eviction request stays active"];
  }
  if (turn === active + 1 && (hasYielded || before.length === 0)) {
    return isFinished ? [["Inactive"], finished] : [["Active"], "this responder is next in line"];
  }
  return [["Inactive"], "the previously active has not finished processing"];
}

/** A responder keeps its turn until it reports completion or its heartbeat stops. */
function validateEndOfTurn(
  { state }: TargetResponder,
  { startTime, heartbeatTime, completionTime }: ResponderStatus,
  field: string,
  { isFinished, nowMs, errors }: Update,
): void {
  if (completionTime) return;
  const completion = "status.responders.completionTime";
  const isAlive =
    startTime && nowMs < parseTime(heartbeatTime ?? startTime) + HEARTBEAT_DEADLINE_MS - CLOCK_SKEW_MS;
  if (state !== "Active" && isAlive && !isFinished) {
    const reports = `it should report status.responders.heartbeatTime or ${completion}`;
    errors.forbidden(field, `must stay Active because the responder is in progress and ${reports}`);
  }
  if (state === "Completed") {
    errors.invalid(field, state, `cannot become Completed because the responder didn't report ${completion}`);
  }
}

function validateResponders({ status, old, nowMs, errors }: Update): void {
  const field = "status.responders";
  const { responders = [], targetResponders: targets = [] } = status;
  const names = byName(responders);
  if (responders.length !== targets.length) {
    const detail = "must be the same length as status.targetResponders and contain the same keys";
    errors.invalid(field, status.responders ?? null, detail);
  } else if (targets.some(({ name }) => !names.has(name))) {
    errors.invalid(field, responders, "must contain the same keys as status.targetResponders");
  } else if (isWellFormed(responders)) {
    const [states, before] = [byName(targets), byName(old.responders)];
    responders.forEach((responder, at) => {
      const isActive = states.get(responder.name)?.state === "Active";
      const place = { old: before.get(responder.name), isActive, nowMs };
      validateResponderStatus(responder, `${field}[${at}]`, errors, place);
    });
  }
}
