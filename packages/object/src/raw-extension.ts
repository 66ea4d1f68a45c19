/**
 * The bytes of a RawExtension come back as they were sent. Compat: the DaemonSet and StatefulSet controllers
 * compare a ControllerRevision's `data` byte by byte with what Go has written, which escapes `&`, `<` and `>`
 * and sorts keys as strings.
 *
 * Validation, admission and patches see the parsed value. Its source text is cached beside it, and is what is
 * stored and encoded as protobuf. A value without source text (patched, applied, sent as YAML) is written as
 * Go writes it, which is what kube-apiserver stores then.
 */
import { goJson } from "./go-quote.ts";
import { jsonMembers } from "./json-members.ts";
import { fieldOf } from "./json-read.ts";
import { inKeyOrder } from "./key-order.ts";
import type { JsonValue } from "./kubernetes-object.ts";
import { parseJson } from "./parse-json.ts";
import { jsonEqual } from "./patch/json-equal.ts";

type Path = readonly string[];

const EACH = "[]";
const PARAMETERS: Path = ["config", EACH, "opaque", "parameters"];

/**
 * The RawExtension fields of stored built-in kinds, by `group/Kind`. A test checks it against the kind
 * tables.
 */
export const RAW_EXTENSION_PATHS: ReadonlyMap<string, readonly Path[]> = new Map([
  ["apps/ControllerRevision", [["data"]]],
  ["resource.k8s.io/DeviceClass", [["spec", ...PARAMETERS]]],
  [
    "resource.k8s.io/ResourceClaim",
    [
      ["spec", "devices", ...PARAMETERS],
      ["status", "allocation", "devices", ...PARAMETERS],
      ["status", "devices", EACH, "data"],
    ],
  ],
  ["resource.k8s.io/ResourceClaimTemplate", [["spec", "spec", "devices", ...PARAMETERS]]],
]);

const KINDS = new Set<unknown>([...RAW_EXTENSION_PATHS.keys()].map((name) => name.split("/")[1]));
const NO_PATHS: readonly Path[] = [];

/**
 * A stored object is one line, since watch clients split at line breaks. Those of a RawExtension are stored
 * as runs of other white space. Tabs and line breaks appear nowhere else in JSON: strings escape them.
 */
const STORED_SPACE = new Map([
  ["\n", "\t "],
  ["\r", "\t\t "],
  ["\t", "\t\t\t"],
]);
const SENT_SPACE = new Map([...STORED_SPACE].map(([sent, stored]) => [stored, sent]));

const texts = new WeakMap<object, string>();

/** The apiVersion and kind of an object. */
interface Typed {
  readonly apiVersion?: unknown;
  readonly kind?: unknown;
}

/** Records the text that the value of a RawExtension was parsed from. */
export function rememberRawExtension(value: unknown, text: string): void {
  if (isComposite(value)) texts.set(value, text);
}

/** Records the RawExtensions of an object that a client or kube-apiserver has written as `text`. */
export function rememberSentRawExtensions(object: Typed, text: string): void {
  for (const path of pathsOf(object)) rememberAlong(path, object, text, (raw) => raw.trim());
}

/**
 * Records the RawExtensions of an object that `withRawExtensions` has written as `json`; returns the object.
 */
export function rememberStoredRawExtensions<Stored extends Typed>(object: Stored, json: Buffer): Stored {
  const restore = (raw: string) => raw.replace(/\t\t\t|\t\t |\t /g, (space) => SENT_SPACE.get(space)!);
  for (const path of pathsOf(object)) rememberAlong(path, object, json.toString("utf8"), restore);
  return object;
}

/** RawExtensions of `next` that equal those of `former`, which it replaces or copies, keep their bytes. */
export function inheritRawExtensions(next: Typed, former: Typed): void {
  for (const path of pathsOf(next)) {
    const formerValues = valuesAt(path, former);
    for (const [at, value] of valuesAt(path, next).entries()) {
      const was = formerValues[at];
      if (was && texts.has(was) && jsonEqual(value, was)) texts.set(value, texts.get(was)!);
    }
  }
}

/** The bytes of a RawExtension, as text. */
export function rawExtensionText(value: unknown): string {
  const text = isComposite(value) ? texts.get(value) : undefined;
  // Admission may have changed the value in place.
  return text !== undefined && jsonEqual(parseJson(text), value)
    ? text
    : goJson(inKeyOrder(value as JsonValue));
}

/** `json`, which is `objectJson` of the object, with the bytes of its RawExtensions. */
export function withRawExtensions(object: Typed, json: string): string {
  return pathsOf(object).reduce((text, path) => replaceAlong(path, object, text), json);
}

/** Only the paths at which the object has a value: following one takes a pass over the object's JSON. */
function pathsOf(object: Typed): readonly Path[] {
  const { apiVersion, kind } = object;
  if (!KINDS.has(kind)) return NO_PATHS;
  const paths = RAW_EXTENSION_PATHS.get(`${String(apiVersion).split("/")[0]}/${kind}`) ?? NO_PATHS;
  return paths.filter((path) => valuesAt(path, object).length > 0);
}

function isComposite(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function valuesAt([step, ...rest]: Path, value: unknown): object[] {
  if (!isComposite(value)) return [];
  if (step === undefined) return [value];
  const inner = step === EACH ? Object.values(value) : [fieldOf(value, step)];
  return inner.flatMap((one) => valuesAt(rest, one));
}

/** The members of `text` that a step of a path leads to, each with its value. */
function membersAt(step: string, value: unknown, text: string) {
  return jsonMembers(text)
    .filter(({ key }) => (step === EACH ? typeof key === "number" : key === step))
    .map((member) => ({ ...member, inner: fieldOf(value, String(member.key)) }));
}

function rememberAlong(
  [step, ...rest]: Path,
  value: unknown,
  text: string,
  read: (raw: string) => string,
): void {
  if (step === undefined) {
    rememberRawExtension(value, read(text));
    return;
  }
  for (const { start, end, inner } of membersAt(step, value, text)) {
    rememberAlong(rest, inner, text.slice(start, end), read);
  }
}

function replaceAlong([step, ...rest]: Path, value: unknown, text: string): string {
  if (!isComposite(value)) return text;
  if (step === undefined)
    return rawExtensionText(value).replace(/[\n\r\t]/g, (space) => STORED_SPACE.get(space)!);
  let [replaced, from] = ["", 0];
  for (const { start, end, inner } of membersAt(step, value, text)) {
    replaced += text.slice(from, start) + replaceAlong(rest, inner, text.slice(start, end));
    from = end;
  }
  return replaced + text.slice(from);
}
