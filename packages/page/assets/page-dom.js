/** Builds DOM elements without parsing HTML, so that an object's content can't inject markup. */

/**
 * An element with attributes (`onclick` and other functions are listeners) and children.
 *
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Record<string, string | number | boolean | undefined | ((event: Event) => void)>} [attributes]
 * @param {...(Node | string | number | undefined)} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== false) element.setAttribute(name, String(value));
  }
  for (const child of children)
    if (child !== undefined) element.append(typeof child === "number" ? String(child) : child);
  return element;
}

/**
 * A small table of texts, numbers to the right.
 *
 * @param {readonly string[]} columns
 * @param {readonly (readonly (Node | string | number | undefined)[])[]} rows
 */
export function table(columns, rows) {
  const isNumber = columns.map((_, at) => rows.some((row) => typeof row[at] === "number"));
  const css = (/** @type {number} */ at) => ({ class: isNumber[at] ? "number" : undefined });
  return h(
    "table",
    {},
    h("thead", {}, h("tr", {}, ...columns.map((name, at) => h("th", css(at), name)))),
    h("tbody", {}, ...rows.map((row) => h("tr", {}, ...row.map((cell, at) => h("td", css(at), cell ?? ""))))),
  );
}

/** @param {number} bytes */
export function size(bytes) {
  const units = ["B", "KiB", "MiB", "GiB"];
  let value = bytes;
  let unit = 0;
  for (; value >= 1024 && unit < units.length - 1; unit++) value /= 1024;
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
}

/**
 * An age in kubectl's format.
 *
 * @param {string | undefined} time
 */
export function ago(time) {
  if (!time) return "";
  const seconds = Math.max(0, Math.round((Date.now() - Date.parse(time)) / 1000));
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)}h` : `${Math.floor(seconds / 86_400)}d`;
}
