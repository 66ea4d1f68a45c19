/** Live lists of Events, the newest first: those of a namespace, or of one object. */
import { listPages, repeat, watch } from "./page-api.js";
import { h } from "./page-dom.js";
import { currentRoute, referenceHref } from "./page-route.js";
import { filterField, RowList } from "./page-table.js";

/** Bound: events that are kept. */
const KEPT_MAX = 5000;

/** @param {any} event @returns {string} */
function timeOf({ series, lastTimestamp, eventTime, metadata }) {
  return series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
}

/** @param {any} event @param {boolean} showsObject */
function rowOf(event, showsObject) {
  const { involvedObject: about = {}, type = "", reason = "", message = "", count = 1, series } = event;
  const object = `${about.kind ?? ""} ${about.namespace ? `${about.namespace}/` : ""}${about.name ?? ""}`;
  return {
    key: event.metadata.uid,
    about,
    tone: type === "Warning" ? "warn" : "",
    cells: ["", reason, message, ...(showsObject ? [object] : []), type, String(series?.count ?? count)],
    age: { column: 0, since: timeOf(event) },
  };
}

/** The path and query of the events of an object, or of the picker's namespace. @param {any} [object] */
function queryOf(object) {
  const namespace = object?.metadata.namespace ?? (object ? "" : currentRoute().namespace);
  const path = `/api/v1${namespace && `/namespaces/${encodeURIComponent(namespace)}`}/events`;
  const name = object?.metadata.name.replace(/[\\,=]/g, "\\$&");
  const fieldSelector = object ? `involvedObject.kind=${object.kind},involvedObject.name=${name}` : "";
  return `${path}?${new URLSearchParams({ fieldSelector })}`;
}

/** The newest events, oldest first. @param {string} query @param {AbortSignal} signal */
async function readNewest(query, signal) {
  /** @type {any[]} */
  let items = [];
  let revision = "";
  for await (const page of listPages(query, { signal })) {
    items = items.concat(page.items).sort((a, b) => a.metadata.resourceVersion - b.metadata.resourceVersion);
    items = items.slice(-KEPT_MAX);
    revision = page.metadata.resourceVersion;
  }
  return { items, revision };
}

/**
 * A pane that follows the events until the signal aborts.
 *
 * @param {AbortSignal} signal
 * @param {any} [object]
 */
export function eventList(signal, object) {
  /** @type {Map<string, ReturnType<typeof rowOf>>} */
  const events = new Map();
  const list = new RowList(({ key }) => {
    const about = events.get(key)?.about;
    if (!object && about?.kind && about.name) location.hash = referenceHref(about);
  }, signal);
  list.columns(["Age", "Reason", "Message", ...(object ? [] : ["Object"]), "Type", "Times"]);
  const draw = () => list.show(filtered);
  const filter = object ? undefined : filterField(list, draw);
  const filtered = () => {
    const wanted = filter?.value.toLowerCase();
    const rows = [...events.values()]
      .reverse()
      .filter(({ cells }) => !wanted || cells.some((cell) => cell.toLowerCase().includes(wanted)));
    list.note(rows.length > 0 ? "" : "No events.");
    return rows;
  };
  /** @param {any} event */
  const keep = (event) => {
    // Reinserted, so that the latest is last.
    events.delete(event.metadata.uid);
    events.set(event.metadata.uid, rowOf(event, !object));
    if (events.size > KEPT_MAX) events.delete(/** @type {string} */ (events.keys().next().value));
  };
  const query = queryOf(object);
  repeat(signal, 1000, async () => {
    const { items, revision } = await readNewest(query, signal).catch((error) => {
      list.fail(error, !object);
      throw error;
    });
    events.clear();
    for (const event of items) keep(event);
    draw();
    await watch(query, revision, { signal }, (change) => {
      if (change.type === "DELETED") events.delete(change.object.metadata.uid);
      else keep(change.object);
      draw();
    });
  }).catch((error) => list.fail(error, !object));
  return h("div", { class: "pane" }, h("div", { class: "tools" }, filter), list.element);
}

/**
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showEvents(main, signal) {
  main.className = "";
  main.replaceChildren(eventList(signal));
  /** @type {HTMLElement} */ (main.querySelector(".rows")).focus();
}
