/** The object browser: resources on the left, their objects in a live table, and one in full. */
import { ApiError, json, repeat, watch } from "./page-api.js";
import { h } from "./page-dom.js";
import { showObject } from "./page-object.js";
import { RowList } from "./page-table.js";

const DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
/** What people look for first. */
const FIRST = [
  "pods",
  "deployments",
  "services",
  "configmaps",
  "secrets",
  "nodes",
  "namespaces",
  "customresourcedefinitions",
];

/**
 * @typedef {{ path: string, plural: string, group: string, isNamespaced: boolean }} Resource
 * @typedef {import("./page-table.js").Row} Row
 */

/** @returns {Promise<Resource[]>} */
async function resources() {
  const lists = await Promise.all(["/api", "/apis"].map((path) => json(path, { accept: DISCOVERY })));
  /** @type {Resource[]} */
  const out = [];
  for (const { items = [] } of lists) {
    for (const { metadata, versions } of items) {
      const group = metadata?.name ?? "";
      const [version] = versions;
      for (const { resource, scope, verbs } of version?.resources ?? []) {
        if (!verbs.includes("list")) continue;
        const root = group === "" ? `/api/${version.version}` : `/apis/${group}/${version.version}`;
        out.push({
          path: `${root}/${resource}`,
          plural: resource,
          group,
          isNamespaced: scope === "Namespaced",
        });
      }
    }
  }
  const rank = (/** @type {Resource} */ { plural }) =>
    FIRST.includes(plural) ? FIRST.indexOf(plural) : FIRST.length;
  return out.sort((a, b) => rank(a) - rank(b) || a.plural.localeCompare(b.plural));
}

/**
 * @param {HTMLElement} main
 * @param {AbortSignal} signal
 */
export async function showObjects(main, signal) {
  main.className = "wide";
  const names = h("div", {});
  const search = h("input", { placeholder: "resources", type: "search", "aria-label": "resources" });
  const pane = h("div", { class: "pane" });
  main.replaceChildren(h("div", { class: "resources" }, search, names), pane);
  const all = await resources();
  /** @type {AbortController | undefined} */
  let following;
  let chosen = "";
  /** @param {Resource} resource */
  const open = (resource) => {
    following?.abort();
    following = new AbortController();
    chosen = resource.path;
    draw();
    void follow(resource, pane, AbortSignal.any([signal, following.signal]));
  };
  const draw = () => {
    const wanted = search.value.toLowerCase();
    const found = all.filter(({ plural, group }) => `${plural}.${group}`.includes(wanted));
    names.replaceChildren(
      ...found.map((resource) =>
        h(
          "button",
          { "aria-current": resource.path === chosen, onclick: () => open(resource) },
          resource.plural,
          h("small", {}, resource.group),
        ),
      ),
    );
  };
  search.addEventListener("input", draw);
  const [first] = all;
  search.addEventListener("keydown", ({ key }) => key === "Enter" && names.querySelector("button")?.click());
  if (first) open(first);
}

/**
 * @param {Resource} resource
 * @param {HTMLElement} pane
 * @param {AbortSignal} signal
 */
async function follow(resource, pane, signal) {
  /** @type {Map<string, Row>} */
  const rows = new Map();
  const count = h("span", { class: "faint" });
  const filter = h("input", {
    placeholder: "filter  /",
    type: "search",
    "data-filter": true,
    "aria-label": "filter",
  });
  const list = new RowList((row) => openRow(row.key), signal);
  const tools = h("div", { class: "tools" }, h("strong", {}, resource.plural), filter, count);
  const show = () => {
    pane.replaceChildren(tools, list.element);
    list.focus();
  };
  const draw = () => list.show(filtered);
  const filtered = () => {
    const wanted = filter.value.toLowerCase();
    const shown = [...rows.values()].filter(
      ({ cells }) => wanted === "" || cells.some((cell) => cell.toLowerCase().includes(wanted)),
    );
    count.textContent = wanted === "" ? `${rows.size}` : `${shown.length} of ${rows.size}`;
    return shown.sort((a, b) => (a.key < b.key ? -1 : 1));
  };
  /** @param {string} key */
  const openRow = (key) => {
    const [namespace = "", name = ""] = key.split("/");
    const at = resource.path.lastIndexOf("/");
    const scope = resource.isNamespaced ? `/namespaces/${encodeURIComponent(namespace)}` : "";
    const collection = `${resource.path.slice(0, at)}${scope}${resource.path.slice(at)}`;
    const path = `${collection}/${encodeURIComponent(name)}`;
    pane.replaceChildren(...showObject(path, resource.isNamespaced ? key : name, show).childNodes);
  };
  filter.addEventListener("input", draw);
  filter.addEventListener("keydown", ({ key }) => ["Enter", "ArrowDown"].includes(key) && list.focus());
  show();
  /** @param {any} table */
  const take = (table) => {
    if (table.columnDefinitions?.length) {
      const names = columnsOf(table).map(({ name }) => name);
      list.columns(resource.isNamespaced ? ["Namespace", ...names] : names, ["Name", "Message", "Hosts"]);
      ageAt = names.includes("Age") ? names.indexOf("Age") + Number(resource.isNamespaced) : -1;
      shownAt = columnsOf(table).map(({ at }) => at);
    }
    return (table.rows ?? []).map((/** @type {any} */ row) => ({
      ...rowOf(row, shownAt, resource.isNamespaced),
      age: { column: ageAt, since: row.object.metadata.creationTimestamp },
    }));
  };
  /** @type {number[]} */
  let shownAt = [];
  let ageAt = -1;
  try {
    await repeat(signal, 1000, async () => {
      const first = await json(resource.path, { accept: TABLE, signal });
      rows.clear();
      for (const row of take(first)) rows.set(row.key, row);
      draw();
      const from = `${resource.path}?watch=1&resourceVersion=${first.metadata.resourceVersion}`;
      await watch(from, { accept: TABLE, signal }, ({ type, object }) => {
        if (type === "ERROR") return;
        for (const row of take(object)) {
          if (type === "DELETED") rows.delete(row.key);
          else rows.set(row.key, row);
        }
        draw();
      });
    });
  } catch (error) {
    if (error instanceof ApiError) pane.replaceChildren(tools, h("p", { class: "bad" }, error.message));
  }
}

/** The columns that kubectl shows without `-o wide`. @param {any} table */
function columnsOf(table) {
  return /** @type {{ name: string, priority: number }[]} */ (table.columnDefinitions)
    .map(({ name, priority }, at) => ({ name, priority, at }))
    .filter(({ priority }) => priority === 0);
}

/**
 * @param {any} row
 * @param {readonly number[]} shownAt
 * @param {boolean} isNamespaced
 * @returns {Row}
 */
function rowOf({ cells, object }, shownAt, isNamespaced) {
  const { name, namespace = "" } = object.metadata;
  const texts = shownAt.map((at) => String(cells[at] ?? ""));
  return { key: `${namespace}/${name}`, cells: isNamespaced ? [namespace, ...texts] : texts };
}
