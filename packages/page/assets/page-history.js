/** An object's revision history, as diffs of its YAML. */
import { ApiError, ask } from "./page-api.js";
import { lineDiff } from "./page-diff.js";
import { ago, h } from "./page-dom.js";
import { secretMasker } from "./page-mask.js";

const STEPS_MAX = 20;

/** @param {string} path @param {AbortSignal} signal */
export async function readYaml(path, signal) {
  return (await ask(path, { accept: "application/yaml", signal })).text();
}

/** Managed fields are shown in the history instead. @param {string} text */
export function withoutManagedFields(text) {
  return text.replace(/^ {2}managedFields:\n(?: {2}- .*\n| {4}.*\n)*/m, "");
}

/**
 * The newest first, each as soon as it is known.
 *
 * @param {string} path
 * @param {HTMLElement} body
 * @param {boolean} isMasked Hide the values of a Secret.
 * @param {AbortSignal} signal
 */
export async function showHistory(path, body, isMasked, signal) {
  const mask = isMasked ? secretMasker() : String;
  const read = async (/** @type {string} */ query) => mask(await readYaml(`${path}?${query}`, signal));
  body.replaceChildren(h("p", { class: "faint" }, "Loading ..."));
  let state = await read("resourceVersion=0");
  for (let count = 0; count < STEPS_MAX; count++) {
    const revision = Number(/^ {2}resourceVersion: "?(\d+)/m.exec(state)?.[1]);
    /** @type {string | undefined} */
    let before;
    let why = "created";
    try {
      before = await read(`asOf=${revision - 1}`);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.code === 403) why = "as it is: earlier revisions need list or watch";
      else if (error.code >= 500) why = `as it is: ${error.message}`;
      else if (error.code !== 404) why = "as it was: what came before is compacted";
    }
    signal.throwIfAborted();
    const step = stepOf(revision, state, before, why);
    if (count === 0) body.replaceChildren(step);
    else body.append(step);
    if (before === undefined) return;
    state = before;
  }
}

/**
 * @param {number} revision
 * @param {string} state
 * @param {string | undefined} before
 * @param {string} why
 */
function stepOf(revision, state, before, why) {
  const known = new Set(writersOf(before ?? ""));
  const all = writersOf(state);
  const changed = all.filter((writer) => !known.has(writer));
  // Times are whole seconds: a manager that writes twice within one leaves its entry unchanged.
  const who = changed.length === 0 && all.length === 1 ? all : changed;
  const lines = before === undefined ? [] : lineDiff(plain(before), plain(state));
  const shown = lines.map(({ sign, text }) =>
    h(sign === "+" ? "ins" : sign === "-" ? "del" : "span", {}, `${sign} ${text}\n`),
  );
  const by = who.map((writer) => {
    const [manager = "", time = ""] = writer.split("\n");
    return ` by ${manager}, ${ago(time)} ago`;
  });
  return h(
    "section",
    {},
    h("div", { class: "faint" }, `revision ${revision}${by.join(";")}${before ? "" : `: ${why}`}`),
    h("pre", {}, ...shown),
  );
}

/** Without what every write changes. @param {string} text */
function plain(text) {
  return withoutManagedFields(text).replace(/^ {2}resourceVersion: .*\n/m, "");
}

/** Manager and time of each entry. @param {string} text */
function writersOf(text) {
  const [fields = ""] = /^ {2}managedFields:\n(?: {2}- .*\n| {4}.*\n)*/m.exec(text) ?? [];
  return fields.split(/^ {2}- /m).flatMap((entry) => {
    const manager = /^(?: {4})?manager: "?([^"\n]*)/m.exec(entry)?.[1];
    const time = /^(?: {4})?time: "?([^"\n]*)/m.exec(entry)?.[1];
    return manager === undefined ? [] : [`${manager}\n${time ?? ""}`];
  });
}
