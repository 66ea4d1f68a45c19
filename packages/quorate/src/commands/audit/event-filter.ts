/** Filters audit events. Most lines are skipped by a substring check, without parsing. */
import { type AuditEvent, durationMs, parseAuditEvent, resourceOf } from "./audit-event.ts";

/** All given filters must match; within a list, any value. */
export interface EventFilterOptions {
  readonly user?: readonly string[];
  readonly verb?: readonly string[];
  /** `secrets`, `pods/exec`, `deployments` or `deployments.apps`. */
  readonly resource?: readonly string[];
  readonly namespace?: readonly string[];
  /** `403`, `4xx`. */
  readonly code?: readonly string[];
  readonly slowerMs?: number;
}

type Test = (event: AuditEvent) => boolean;

/** Finds events in lines. */
export class EventFilter {
  readonly #needles: readonly (readonly string[])[];
  readonly #tests: readonly Test[];

  constructor({ user, verb, resource, namespace, code, slowerMs }: EventFilterOptions) {
    this.#needles = [
      ...(user && !user.some((name) => name.includes("*")) ? [user.map(quoted)] : []),
      ...(verb ? [verb.map((name) => `"verb":${quoted(name)}`)] : []),
      ...(namespace ? [namespace.map(quoted)] : []),
    ];
    this.#tests = [
      ...(user ? [isBy(user)] : []),
      ...(verb ? [(event: AuditEvent) => verb.includes(event.verb)] : []),
      ...(resource ? [isAbout(resource)] : []),
      ...(namespace ? [(event: AuditEvent) => namespace.includes(event.objectRef?.namespace ?? "")] : []),
      ...(code ? [hasCode(code)] : []),
      ...(slowerMs === undefined ? [] : [(event: AuditEvent) => durationMs(event) > slowerMs]),
    ];
  }

  /** The event of a line, where it is one that is wanted. */
  find(line: string): AuditEvent | undefined {
    for (const anyOf of this.#needles) if (!anyOf.some((needle) => line.includes(needle))) return undefined;
    const event = parseAuditEvent(line);
    return event && this.#tests.every((test) => test(event)) ? event : undefined;
  }
}

function quoted(text: string): string {
  return JSON.stringify(text);
}

/** Matches the requesting or the impersonated user; `*` is a wildcard. */
function isBy(names: readonly string[]): Test {
  const patterns = names.map((name) => {
    const parts = name.split("*").map((part) => part.replace(/[\^$.+?()[\]{}|]/g, "$&"));
    return new RegExp(`^${parts.join(".*")}$`, "s");
  });
  return ({ user, impersonatedUser }) =>
    patterns.some((pattern) =>
      [user, impersonatedUser].some((one) => one?.username !== undefined && pattern.test(one.username)),
    );
}

/** A resource alone means its subresources too, and all groups. */
function isAbout(names: readonly string[]): Test {
  return (event) => {
    const whole = resourceOf(event);
    if (whole === "") return false;
    const { resource = "", subresource } = event.objectRef!;
    const [withGroup = ""] = whole.split("/");
    const short = subresource ? `${resource}/${subresource}` : resource;
    return names.some((name) => [whole, withGroup, short, resource].includes(name));
  };
}

function hasCode(codes: readonly string[]): Test {
  const patterns = codes.map((code) => new RegExp(`^${code.toLowerCase().replaceAll("x", "\\d")}$`));
  return ({ responseStatus }) => patterns.some((pattern) => pattern.test(String(responseStatus?.code ?? "")));
}
