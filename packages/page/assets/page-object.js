/** One object: its YAML and its revision history. */
import { ApiError, ask } from "./page-api.js";
import { lineDiff } from "./page-diff.js";
import { ago, h } from "./page-dom.js";

const STEPS_MAX = 20;

/**
 * @param {string} path
 * @param {string} title
 * @param {() => void} close
 */
export function showObject(path, title, close) {
  const body = h("div", { class: "steps" }, "...");
  const buttons = [
    h("button", { onclick: () => void choose(0) }, "YAML"),
    h("button", { onclick: () => void choose(1) }, "History"),
  ];
  /** @param {number} at */
  const choose = async (at) => {
    for (const [index, button] of buttons.entries()) button.ariaPressed = String(index === at);
    body.replaceChildren("...");
    try {
      if (at === 0) body.replaceChildren(h("pre", {}, tidy(await yaml(path))));
      else await showHistory(path, body);
    } catch (error) {
      body.replaceChildren(h("p", { class: "bad" }, String(/** @type {Error} */ (error).message)));
    }
  };
  void choose(0);
  const back = h("button", { onclick: close, title: "Escape" }, "Back");
  return h(
    "div",
    { class: "pane" },
    h("div", { class: "tools" }, back, h("strong", {}, title), ...buttons),
    body,
  );
}

/** @param {string} path */
async function yaml(path) {
  return (await ask(path, { accept: "application/yaml" })).text();
}

/** Managed fields are shown in the history instead. @param {string} text */
function tidy(text) {
  return text.replace(/^ {2}managedFields:\n(?: {2}- .*\n| {4}.*\n)*/m, "");
}

/**
 * The newest first, each as soon as it is known.
 *
 * @param {string} path
 * @param {HTMLElement} body
 */
async function showHistory(path, body) {
  let state = await yaml(path);
  for (let count = 0; count < STEPS_MAX; count++) {
    const revision = Number(/^ {2}resourceVersion: "?(\d+)/m.exec(state)?.[1]);
    /** @type {string | undefined} */
    let before;
    let why = "created";
    try {
      before = await yaml(`${path}?asOf=${revision - 1}`);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.code === 403) why = "as it is: earlier revisions need list or watch";
      else if (error.code !== 404) why = "as it was: what came before is compacted";
    }
    const step = stepOf(revision, state, before, why);
    if (count === 0) body.replaceChildren(step);
    // The user has navigated away.
    else if (body.firstElementChild?.tagName !== "SECTION") return;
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
  return tidy(text).replace(/^ {2}resourceVersion: .*\n/m, "");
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
