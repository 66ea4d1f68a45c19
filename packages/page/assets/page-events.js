/** The live view of Events, the newest first. */
import { ApiError, json, repeat, watch } from "./page-api.js";
import { h } from "./page-dom.js";
import { RowList } from "./page-table.js";

const PATH = "/api/v1/events";
/** Bound: events that are kept. */
const KEPT_MAX = 5000;

/** @param {any} event @returns {string} */
function timeOf({ series, lastTimestamp, eventTime, metadata }) {
  return series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
}

/** @param {any} event */
function rowOf(event) {
  const { involvedObject: about = {}, type = "", reason = "", message = "", count = 1, series } = event;
  const object = `${about.kind ?? ""} ${about.namespace ? `${about.namespace}/` : ""}${about.name ?? ""}`;
  return {
    key: event.metadata.uid,
    tone: type === "Warning" ? "warn" : "",
    cells: [message, "", type, reason, object, String(series?.count ?? count)],
    age: { column: 1, since: timeOf(event) },
  };
}

/** Lists are ordered by name, so all pages are read to find the newest. @param {AbortSignal} signal */
async function newest(signal) {
  /** @type {any[]} */
  let items = [];
  for (let next = ""; ; ) {
    const page = await json(`${PATH}?limit=${KEPT_MAX}&continue=${encodeURIComponent(next)}`, { signal });
    items = [...items, ...page.items]
      .sort((a, b) => a.metadata.resourceVersion - b.metadata.resourceVersion)
      .slice(-KEPT_MAX);
    next = page.metadata.continue;
    if (!next) return { items, metadata: page.metadata };
  }
}

/**
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showEvents(main, signal) {
  main.className = "";
  /** @type {Map<string, import("./page-table.js").Row>} */
  const events = new Map();
  const filter = h("input", {
    placeholder: "filter  /",
    type: "search",
    "data-filter": true,
    "aria-label": "filter",
  });
  const list = new RowList(() => {}, signal);
  list.columns(["Message", "Age", "Type", "Reason", "Object", "Times"], ["Message", "Object"]);
  const pane = h("div", { class: "pane" }, h("div", { class: "tools" }, filter), list.element);
  pane.style.height = "100%";
  main.replaceChildren(pane);
  list.focus();
  const filtered = () => {
    const wanted = filter.value.toLowerCase();
    const rows = [...events.values()].reverse();
    return rows.filter(({ cells }) => !wanted || cells.some((cell) => cell.toLowerCase().includes(wanted)));
  };
  const draw = () => list.show(filtered);
  filter.addEventListener("input", draw);
  /** @param {any} event */
  const keep = (event) => {
    // Reinserted, so that the latest is last.
    events.delete(event.metadata.uid);
    events.set(event.metadata.uid, rowOf(event));
    if (events.size > KEPT_MAX) events.delete(/** @type {string} */ (events.keys().next().value));
  };
  try {
    await repeat(signal, 1000, async () => {
      const { items, metadata } = await newest(signal);
      events.clear();
      for (const event of items) keep(event);
      draw();
      await watch(
        `${PATH}?watch=1&resourceVersion=${metadata.resourceVersion}`,
        { signal },
        ({ type, object }) => {
          if (type === "DELETED") events.delete(object.metadata.uid);
          else if (type !== "ERROR") keep(object);
          draw();
        },
      );
    });
  } catch (error) {
    if (error instanceof ApiError) main.replaceChildren(h("p", { class: "bad" }, error.message));
  }
}
