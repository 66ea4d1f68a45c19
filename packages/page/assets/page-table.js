/**
 * A virtualized list: only visible rows have elements, so ten thousand rows cost what forty do. It renders at
 * most ten times a second. Elements are reused, so that a click survives a render.
 */
import { ApiError } from "./page-api.js";
import { ago, h } from "./page-dom.js";
import { currentRoute, replaceRoute } from "./page-route.js";

const ROW_PX = 28;
const DRAW_MS = 100;
const SPARE_ROWS = 8;
/** Longer cells are cut, and whole in their tooltip. */
const COLUMN_CHARACTERS_MAX = 64;

/**
 * @typedef {{ key: string, cells: readonly string[], tone?: string, age?: Age }} Row
 * @typedef {{ column: number, since: string }} Age A cell that tells how long ago something was.
 */

/**
 * Gives an element this many children.
 *
 * @param {HTMLElement} parent
 * @param {number} count
 * @param {(at: number) => HTMLElement} make
 */
function fit(parent, count, make) {
  while (parent.children.length > count) parent.lastChild?.remove();
  while (parent.children.length < count) parent.append(make(parent.children.length));
}

/**
 * The field that filters a list; its text is kept in the URL.
 *
 * @param {RowList} list
 * @param {() => void} changed
 */
export function filterField(list, changed) {
  const field = h("input", { placeholder: "filter  /", type: "search", "data-filter": true });
  Object.assign(field, { ariaLabel: "filter", value: currentRoute().filter });
  field.addEventListener("input", () => {
    replaceRoute({ filter: field.value });
    changed();
  });
  field.addEventListener("keydown", ({ key }) => ["Enter", "ArrowDown"].includes(key) && list.focus());
  return field;
}

export class RowList {
  /** @type {readonly Row[]} */
  #rows = [];
  #selected = "";
  /** Of the first element. */
  #first = 0;
  /** Rows that lay above the view when they were drawn. */
  #above = 0;
  /** @type {(() => readonly Row[]) | undefined} */
  #due;
  #head = h("div", { class: "head", role: "row" });
  #space = h("div", {});
  #note = h("p", { class: "faint" }, "Loading ...");
  /** The longest text of each column so far. @type {number[]} */
  #widths = [];
  /** @type {(row: Row) => void} */
  #open;

  /**
   * @param {(row: Row) => void} open
   * @param {AbortSignal} signal Ends it.
   */
  constructor(open, signal) {
    const aging = setInterval(() => (signal.aborted ? clearInterval(aging) : this.#draw()), 1000);
    this.#open = open;
    this.element = h(
      "div",
      { class: "rows", role: "grid", tabindex: 0, onscroll: () => this.#scrolled() },
      this.#head,
      this.#space,
      this.#note,
    );
    this.element.addEventListener("keydown", (event) => this.#key(event));
    new ResizeObserver(() => this.#draw()).observe(this.element);
  }

  /** @param {readonly string[]} names */
  columns(names) {
    this.#head.replaceChildren(...names.map((name) => h("span", { role: "columnheader" }, name)));
    this.#widths = names.map((name, at) => Math.max(name.length, this.#widths[at] ?? 0));
  }

  /** Says why there are no rows. @param {string} text */
  note(text, tone = "faint") {
    if (this.#note.textContent !== text) Object.assign(this.#note, { textContent: text, className: tone });
  }

  /** @param {Error} error @param {boolean} isNamespaced Whether another namespace may help. */
  fail(error, isNamespaced) {
    const isForbidden = error instanceof ApiError && error.code === 403;
    const hint =
      isForbidden && isNamespaced ? "\nChoose a namespace that you have access to, at the top." : "";
    this.note(error.message + hint, isForbidden ? "faint" : "bad");
  }

  /** The rows have changed; they are read at the next render. @param {() => readonly Row[]} rows */
  show(rows) {
    if (!this.#due) {
      setTimeout(() => {
        this.#rows = this.#due?.() ?? [];
        this.#due = undefined;
        this.#draw();
      }, DRAW_MS);
    }
    this.#due = rows;
  }

  /** Takes the keyboard focus, at the last selected row. */
  focus() {
    this.element.focus();
    this.#reveal(this.#rows.findIndex(({ key }) => key === this.#selected));
  }

  /** Spare rows cover a short scroll. */
  #scrolled() {
    const above = this.element.scrollTop / ROW_PX - this.#first;
    if (above < 0 || above > this.#above + SPARE_ROWS - 1) this.#draw();
  }

  #draw() {
    const { scrollTop, clientHeight } = this.element;
    const first = Math.max(0, Math.floor(scrollTop / ROW_PX) - SPARE_ROWS);
    const last = Math.min(this.#rows.length, Math.ceil((scrollTop + clientHeight) / ROW_PX) + SPARE_ROWS);
    this.#space.style.height = `${this.#rows.length * ROW_PX}px`;
    this.#first = first;
    this.#above = scrollTop / ROW_PX - first;
    const seen = this.#rows.slice(first, last);
    fit(this.#space, seen.length, (at) => h("div", { role: "row", onclick: () => this.#choose(at) }));
    for (const [at, { key, cells, age, tone = "" }] of seen.entries()) {
      const element = /** @type {HTMLElement} */ (this.#space.children[at]);
      element.className = `row ${tone}`;
      element.ariaSelected = String(key === this.#selected);
      element.style.top = `${(first + at + 1) * ROW_PX}px`;
      fit(element, cells.length, () => h("span", { role: "gridcell" }));
      for (const [column, given] of cells.entries()) {
        this.#widths[column] = Math.max(this.#widths[column] ?? 0, given.length);
        const text = column === age?.column ? ago(age.since) : given;
        const cell = /** @type {HTMLElement} */ (element.children[column]);
        if (cell.title !== text) Object.assign(cell, { title: text, textContent: text });
      }
    }
    this.#layOut();
  }

  /** Columns are as wide as their texts; where that is too wide, the list scrolls sideways. */
  #layOut() {
    const most = this.element.clientWidth < 600 ? COLUMN_CHARACTERS_MAX / 3 : COLUMN_CHARACTERS_MAX;
    const widths = this.#widths.map((width) => Math.ceil(Math.min(most, width + 1)));
    const { style } = this.element;
    const columns = widths.map((width) => `minmax(${width}ch, ${width}fr)`).join(" ");
    if (style.getPropertyValue("--columns") === columns) return;
    style.setProperty("--columns", columns);
    style.setProperty("--width", `${widths.reduce((sum, width) => sum + width + 1, 2)}ch`);
  }

  /** @param {number} at Among the elements. */
  #choose(at) {
    const row = /** @type {Row} */ (this.#rows[this.#first + at]);
    this.#selected = row.key;
    this.#draw();
    this.#open(row);
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const step = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 }[event.key];
    const at = this.#rows.findIndex(({ key }) => key === this.#selected);
    if (event.key === "Enter" && at >= 0) this.#open(/** @type {Row} */ (this.#rows[at]));
    if (step === undefined || this.#rows.length === 0) return;
    event.preventDefault();
    const next = Math.min(this.#rows.length - 1, Math.max(0, at + step));
    this.#selected = /** @type {Row} */ (this.#rows[next]).key;
    this.#reveal(next);
  }

  /** @param {number} at */
  #reveal(at) {
    const top = at * ROW_PX;
    const { scrollTop, clientHeight } = this.element;
    if (top < scrollTop) this.element.scrollTop = top;
    else if (top > scrollTop + clientHeight - 3 * ROW_PX)
      this.element.scrollTop = top - clientHeight + 3 * ROW_PX;
    this.#draw();
  }
}
