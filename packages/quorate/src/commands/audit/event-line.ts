/**
 * An audit event as a person reads it, in columns that the eye can follow:
 *
 *   12:04:11.318  201    8ms  jane                    create  configmaps/settings -n dev
 *   12:04:11.902  403    1ms  admin as bob            get     secrets/token -n kube-system  not allowed
 */
import { styleText } from "node:util";
import { escapeControlCharacters } from "@quorate/base";
import { formatDuration } from "@quorate/object";
import { type AuditEvent, durationMs, resourceOf } from "./audit-event.ts";

type Color = Parameters<typeof styleText>[0];

const USER_WIDTH = 24;
const VERB_WIDTH = 7;
const DURATION_WIDTH = 7;
const SLOW_MS = 1_000;
const SECOND_MS = 1_000;
const NS_PER_MS = 1e6;
const DELETE_ALL = "deletecollection";
const READING: ReadonlySet<string> = new Set(["get", "list", "watch"]);

/** Without a line break at its end. */
export function eventLine(event: AuditEvent, hasColor: boolean): string {
  const paint = (color: Color, text: string) =>
    hasColor ? styleText(color, text, { validateStream: false }) : text;
  const { code } = event.responseStatus ?? {};
  const time = new Date(event.stageTimestamp);
  const clock = `${time.toTimeString().slice(0, 8)}.${String(time.getMilliseconds()).padStart(3, "0")}`;
  const ms = durationMs(event);
  // A long-running request, such as a watch, has a separate event for its start.
  const isOpen = event.stage === "ResponseStarted";
  const taken = (isOpen ? "opened" : durationText(ms)).padStart(DURATION_WIDTH);
  const verb = escapeControlCharacters(event.verb === DELETE_ALL ? "delete" : event.verb).padEnd(VERB_WIDTH);
  const problem = escapeControlCharacters(problemOf(event));
  return [
    paint("gray", clock),
    paint(colorOf(code), escapeControlCharacters(String(code ?? "-")).padStart(3)),
    paint(!isOpen && ms > SLOW_MS && event.verb !== "watch" ? "yellow" : "gray", taken),
    fitted(escapeControlCharacters(userOf(event)), USER_WIDTH),
    READING.has(event.verb) ? verb : paint("bold", verb),
    escapeControlCharacters(objectOf(event)) + (problem === "" ? "" : `  ${paint(colorOf(code), problem)}`),
  ].join("  ");
}

/** The day of an event, where it is another than that before. */
export function dayLine(event: AuditEvent, hasColor: boolean): string {
  const day = new Date(event.stageTimestamp).toDateString();
  return hasColor ? styleText("gray", day, { validateStream: false }) : day;
}

function colorOf(code = 0): Color {
  if (code >= 500) return "red";
  if (code >= 400) return "yellow";
  return code >= 200 && code < 300 ? "green" : "gray";
}

function durationText(ms: number): string {
  return ms < SECOND_MS ? `${ms}ms` : formatDuration(Math.round(ms / 100) * 100 * NS_PER_MS);
}

function userOf({ user, impersonatedUser }: AuditEvent): string {
  const name = shortName(user?.username ?? "-");
  return impersonatedUser?.username === undefined
    ? name
    : `${name} as ${shortName(impersonatedUser.username)}`;
}

/** Drops the prefix that all users of a kind share. */
function shortName(name: string): string {
  return name
    .replace(/^system:serviceaccount:([^:]+):/, "$1/")
    .replace(/^system:node:/, "node ")
    .replace(/^system:anonymous$/, "anonymous");
}

/** Truncates in the middle, since both ends are more informative. */
function fitted(text: string, width: number): string {
  if (text.length <= width) return text.padEnd(width);
  const head = Math.ceil((width - 1) / 2);
  return `${text.slice(0, head)}…${text.slice(head + 1 - width)}`;
}

function objectOf(event: AuditEvent): string {
  const { objectRef } = event;
  if (!objectRef?.resource) return event.requestURI;
  const { name, namespace, subresource } = objectRef;
  const [resource = ""] = resourceOf(event).split("/");
  const which = event.verb === DELETE_ALL ? "*" : name;
  const what = [resource, which, subresource].filter((part) => part).join("/");
  const isItself = objectRef.resource === "namespaces";
  return namespace && !isItself ? `${what} -n ${namespace}` : what;
}

/** What the columns don't say already. */
function problemOf({ stage, responseStatus, annotations }: AuditEvent): string {
  if (stage === "Panic") return "the server has failed on it";
  const { code = 0, message = "", reason } = responseStatus ?? {};
  if (code < 400) return "";
  if (reason === "Forbidden" && annotations?.["authorization.k8s.io/decision"] === "forbid")
    return "not allowed";
  return message.split("\n")[0]!;
}
